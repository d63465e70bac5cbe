/** A temporary node for the tests of an application. */
export { startTestNode, type TestNode } from './start-test-node.ts'
