// The large Produce requests of all connections share the appends of a turn.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { lead } from '../../../../test/sim/log/led-replica.ts';
import { LogFixture, timedBatch } from '../../../../test/sim/log/log-fixture.ts';
import { produceOf } from '../../../../test/support/wire/requests.ts';
import type { AppendRequest } from '../../../host/replication/append/append-path.ts';
import { Replica } from '../../../host/replication/replica.ts';
import { StoredPartition } from '../../../log/stored-partition.ts';
import type { RequestContext } from '../../request-context.ts';
import type { RequestGate } from './append-gate.ts';
import { type ProduceDependencies, ProduceHandler } from './produce.ts';

const smallBatch = timedBatch([1]);

const openGate: RequestGate = {
  isFromClient: true,
  isRedirected: () => false,
  mustWait: () => false,
  untilReady: () => undefined,
  verifier: () => undefined,
  intercept: () => undefined,
};

/** A handler whose turns the test ends. Each request writes to a topic with its own name. */
class Turns {
  /** The topic of each batch that was appended in this turn. */
  appended: string[] = [];
  /** The time that each append takes, and that of other work in each turn. */
  appendMs = 0;
  otherMs = 0;
  #nowMs = 0;
  readonly #atEnd: (() => void)[] = [];
  readonly handler: ProduceHandler;

  constructor() {
    const leader = lead(new Replica(new StoredPartition(new LogFixture().log, true)), 0);
    const config = { compressionType: 'producer' };
    const dependencies: object = {
      replicas: {
        visibleTopicByName: (name: string) => ({ name, replicas: [], config }),
        leaderOf: () => leader,
      },
      appendPath: {
        append: ({ topic }: AppendRequest) => {
          this.#nowMs += this.appendMs;
          return { baseOffset: this.appended.push(topic.name) };
        },
      },
      validator: { isCheckedInPlace: () => true },
      observer: { onAppended: () => undefined },
      clock: { monotonic: () => this.#nowMs },
      timers: { atEndOfTurn: (callback: () => void) => this.#atEnd.push(callback) },
    };
    this.handler = new ProduceHandler(dependencies as ProduceDependencies);
  }

  send(name: string, partitions: number, { connection = {}, records = smallBatch } = {}): void {
    const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records }));
    const context: object = { apiVersion: 9, connection };
    const request = produceOf(name, partitionData, { acks: 0 });
    void this.handler.handle(request, context as RequestContext, openGate);
  }

  /** Returns the appends of this turn and of all later ones. */
  async untilIdle(): Promise<string[][]> {
    const turns: string[][] = [];
    for (;;) {
      await setImmediate();
      turns.push(this.appended.splice(0));
      if (this.#atEnd.length === 0) return turns;
      this.#nowMs += this.otherMs;
      for (const callback of this.#atEnd.splice(0)) callback();
    }
  }
}

/** Returns the number of batches in each turn. */
async function flood(
  turns: Turns,
  connections: number,
  partitions: number,
  records = smallBatch,
): Promise<number[]> {
  for (let at = 0; at < connections; at++) turns.send(`t${at}`, partitions, { records });
  const counts = (await turns.untilIdle()).map(({ length }) => length).filter((count) => count > 0);
  assert.equal(
    counts.reduce((sum, count) => sum + count),
    connections * partitions,
  );
  return counts;
}

test('under an overload, the appends of all connections take 25 ms of a turn', async () => {
  const turns = new Turns();
  turns.appendMs = 0.125;
  const counts = await flood(turns, 300, 20);
  assert.deepEqual(new Set(counts.slice(5, -1)), new Set([200]));
});

test('large batches count by their size', async () => {
  const turns = new Turns();
  turns.appendMs = 1;
  const counts = await flood(turns, 1_000, 1, new Uint8Array(160 << 10));
  assert.deepEqual(new Set(counts.slice(4, -1)), new Set([25]));
});

test('other work leaves 128 units in each turn, and the allowance returns after it', async () => {
  const turns = new Turns();
  turns.otherMs = 200;
  assert.equal((await flood(turns, 300, 16)).at(-2), 128);
  turns.otherMs = 0;
  assert.ok(Math.max(...(await flood(turns, 400, 20))) > 2_000);
});

test('the slices of wide requests take turns', async () => {
  const turns = new Turns();
  const names = Array.from({ length: 40 }, (_, at) => `t${at}`);
  for (const name of names) turns.send(name, 3 * 128);
  const appended = (await turns.untilIdle()).filter(({ length }) => length > 0);
  assert.equal(Math.max(...appended.map(({ length }) => length)), 2_048);
  assert.deepEqual(new Set(appended.slice(0, 3).flat()), new Set(names));
});

test('a small request passes the waiting ones, except those of its own connection', async () => {
  const turns = new Turns();
  for (let count = 0; count < 16; count++) turns.send('first', 128);
  const connection = {};
  turns.send('large', 9, { connection });
  turns.send('behind', 1, { connection });
  turns.send('small', 8);
  const [now, next] = (await turns.untilIdle()).map((names) => [...new Set(names)]);
  assert.deepEqual(now, ['first', 'small']);
  assert.deepEqual(next, ['large', 'behind']);
});

test('while 4 MiB wait for later turns, only small frames may start', async () => {
  const turns = new Turns();
  const records = new Uint8Array(1 << 20);
  let started = 0;
  for (; started < 100 && !turns.handler.isBehind(records.length); started++) turns.send('t', 1, { records });
  assert.deepEqual([turns.appended.length, started], [32, 36]);
  assert.equal(turns.handler.isBehind(1_000), false);
  assert.equal((await turns.untilIdle()).flat().length, started);
  assert.equal(turns.handler.isBehind(records.length), false);
});
