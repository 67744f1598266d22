/** The broker applies a message of `kafka-configs --zookeeper` once, also if it cannot remove it. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { FolderMailbox } from '../../common/os/mailbox/mailbox.ts';
import {
  userScramCredentialRecord,
  writeUserScramCredentialRecord,
} from '../../common/protocol/generated/record/user-scram-credential-record.ts';
import { Writer } from '../../common/protocol/writer.ts';
import { createLogger } from '../../common/telemetry/logs.ts';
import { loadConfig } from '../config.ts';
import type { ControllerGate } from '../host/controller/controller-gate.ts';
import { watchNewUsers } from './new-users.ts';

test('a message that cannot be removed sets its password only once', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'caudal-new-users-'));
  const stopping = new AbortController();
  context.after(() => {
    stopping.abort();
    return rm(folder, { recursive: true });
  });
  const writer = new Writer();
  writeUserScramCredentialRecord(writer, userScramCredentialRecord({ name: 'ada' }), 0);
  await new FolderMailbox(folder).put(writer.toBytes());
  const remove = context.mock.method(FolderMailbox.prototype, 'remove', () =>
    Promise.reject(new Error('denied')),
  );
  const propose = context.mock.fn(() => Promise.resolve([{ errorCode: 0 }]));
  await watchNewUsers({
    folder,
    loaded: loadConfig({ flags: [], environment: {}, file: undefined }),
    controller: { propose } as unknown as ControllerGate,
    logger: createLogger({ level: 'error' }),
    signal: stopping.signal,
  });
  while (remove.mock.callCount() < 2) await sleep(50, undefined, { signal: context.signal });
  assert.equal(propose.mock.callCount(), 1);
});
