/** Runs around every test file: a jest worker outlives the file, and would keep the file's clusters and port reservations. */
import { afterAll } from '@jest/globals'
import { releasePorts } from '../../packages/testing/test-kit/src/free-ports.ts'
import { closeOpenResources } from './open-resources.ts'

afterAll(() => closeOpenResources().finally(releasePorts))
