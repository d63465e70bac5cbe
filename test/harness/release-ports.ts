/** Runs around every test file: a jest worker outlives the file, and would keep the file's port reservations. */
import { afterAll } from '@jest/globals'
import { releasePorts } from '../../packages/testing/test-kit/src/free-ports.ts'

afterAll(releasePorts)
