// The list of clients with wrong records stays small, and so does its log.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Clock } from '../../../common/port/clock.ts';
import { type LogFields, silentLogger } from '../../../common/port/logger.ts';
import { validationLimits } from '../../limits.ts';
import { FindingList } from './finding-list.ts';

function newList(): {
  list: FindingList;
  time: { ms: number };
  lines: LogFields[];
  add: (id: string, at?: string) => void;
} {
  const time = { ms: 0 };
  const lines: LogFields[] = [];
  const clock = { wall: () => time.ms, monotonic: () => time.ms } as Clock;
  const list = new FindingList(clock, { ...silentLogger, warn: (_, fields) => lines.push(fields!) });
  const fault = { index: 0, action: 'reported', cause: 'content', message: 'it quotes a secret' } as const;
  const add = (clientId: string, address = '10.0.0.9'): void =>
    list.add({ topic: 'orders', clientId, sender: { principal: 'User:app', address }, fault });
  return { list, time, lines, add };
}

test('the batches of a client id share an entry, with its recent senders and one log line a minute', () => {
  const { list, time, lines, add } = newList();
  for (; time.ms <= 60_000; time.ms += 1_000) add('app\n', `10.0.0.${(time.ms / 1_000) % 7}`);
  const [finding, ...others] = list.findings();
  assert.deepEqual(others, []);
  assert.deepEqual([finding!.clientId, finding!.batches, finding!.lastTime], ['app\ufffd', 61, 60_000]);
  assert.deepEqual(
    finding!.senders.map(({ address }) => address.at(-1)),
    ['4', '3', '2', '1', '0'],
  );
  assert.deepEqual(
    lines.map(({ batches }) => batches),
    [1, 61],
  );
  assert.doesNotMatch(JSON.stringify(lines), /secret/);
});

test('clients beyond the limit share one entry, and idle entries make room again', () => {
  const { list, time, lines, add } = newList();
  for (let client = 0; client < 1_500; client++) add(`app-${client}`);
  assert.equal(list.findings().length, validationLimits.findingsMax + 1);
  assert.deepEqual([list.findings()[0]!.clientId, list.findings()[0]!.batches], ['(other)', 500]);
  assert.equal(lines.length, 20);
  time.ms = validationLimits.findingIdleMs + 1;
  add('late');
  assert.deepEqual(
    list.findings().map(({ clientId }) => clientId),
    ['late'],
  );
});
