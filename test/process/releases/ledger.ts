/**
 * Transactions of librdkafka (ledger.py), of which each fourth is aborted. Transaction n writes n into two partitions of `ledger`, and
 * commits n as an offset. In the compacted topic `state`, it sets `newest` and `key-n`, and deletes the key of transaction n - 3.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { alterTopicConfigs } from '../../../client/admin/configs.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { describeTransaction } from '../../../client/admin/transactions.ts';
import type { CaudalCluster } from '../../support/caudal-cluster.ts';
import { adopt } from '../../support/process.ts';
import { pythonInterpreter } from '../../support/programs/python.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { recordsOf, textOf } from './contents.ts';

const pollMs = 200;
const compacted = new Map([
  ['cleanup.policy', 'compact'],
  ['segment.ms', '300'],
  ['min.cleanable.dirty.ratio', '0.01'],
]);

export class Ledger {
  readonly committed: number[] = [];
  readonly #cluster: CaudalCluster;
  readonly #client: Cluster;
  #next = 0;
  #child: ChildProcess | undefined;
  #stderr = '';

  constructor(cluster: CaudalCluster, client: Cluster) {
    this.#cluster = cluster;
    this.#client = client;
  }

  async createTopics(): Promise<void> {
    const created = await createTopics(this.#client, [
      { name: 'ledger', partitions: 3, replicationFactor: 3, configs: new Map() },
      { name: 'state', partitions: 1, replicationFactor: 3, configs: compacted },
    ]);
    for (const { error } of created) assert.equal(error, undefined);
  }

  async start(): Promise<void> {
    const args = [join(import.meta.dirname, 'ledger.py'), this.#cluster.bootstrap, String(this.#next)];
    const child = spawn(await pythonInterpreter(), args);
    this.#child = adopt(child);
    child.stderr.on('data', (chunk: Buffer) => (this.#stderr += chunk.toString()));
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [result, n] = line.split(' ');
      if (result === 'committed') this.committed.push(Number(n));
      this.#next = Number(n) + 1;
    });
    await this.untilProgress();
  }

  #assertRuns(): void {
    assert.equal(this.#child?.exitCode, null, this.#stderr);
  }

  async untilProgress(): Promise<void> {
    const wanted = this.committed.length + 3;
    const count = (): Promise<number> => {
      this.#assertRuns();
      return Promise.resolve(this.committed.length);
    };
    await eventually(count, (reached) => reached >= wanted);
  }

  async stop(): Promise<void> {
    this.#assertRuns();
    const closed = once(this.#child!, 'close');
    this.#child!.stdin!.end();
    assert.deepEqual(await closed, [0, null], this.#stderr);
  }

  kill(): void {
    this.#child?.kill('SIGKILL');
  }

  async #read(replica: number, topic: string, partition = 0): Promise<(readonly [string, string])[]> {
    const { records } = await recordsOf(this.#client, { topic, partition, replica, readCommitted: true });
    return records.map(({ key, value }) => [textOf(key), textOf(value)]);
  }

  /**
   * Waits until each replica has compacted new records, and with `removal` until it has removed a new tombstone too. Meanwhile tombstones
   * and markers expire at once. That needs all replicas in sync: an old release does not wait for one that is away.
   */
  async untilCompacted({ removal }: { readonly removal: boolean }): Promise<void> {
    const client = this.#client;
    await alterTopicConfigs(client, 'state', { set: new Map([['delete.retention.ms', '0']]), remove: [] });
    const first = this.#next;
    const isDone = async (replica: number): Promise<boolean> => {
      await sleep(pollMs);
      this.#assertRuns();
      const records = await this.#read(replica, 'state');
      const versions = records.filter(([key]) => key === 'newest').map(([, value]) => Number(value));
      if (!(versions[0]! > first + 4)) return false;
      const deleted = new Set(records.filter(([, value]) => value === 'null').map(([key]) => key));
      return (
        !removal || this.committed.some((n) => n > first && n < versions[0]! && !deleted.has(`key-${n - 3}`))
      );
    };
    for (const replica of this.#cluster.brokers.keys())
      await eventually(
        async () => ({ replica, hasCompacted: await isDone(replica) }),
        ({ hasCompacted }) => hasCompacted,
      );
    await alterTopicConfigs(client, 'state', { set: new Map(), remove: ['delete.retention.ms'] });
    await this.untilProgress();
  }

  /** Asserts that each replica serves the committed transactions exactly once, and no other. The producer must have stopped. */
  async verify(): Promise<void> {
    await eventually(
      () => describeTransaction(this.#client, 'ledger'),
      ({ state }) => state.startsWith('Complete'),
    );
    const present = (changes: readonly (readonly [string, string])[]): ReadonlyMap<string, string> =>
      new Map([...new Map(changes)].filter(([, value]) => value !== 'null'));
    const state = present(
      this.committed.flatMap(
        (n) =>
          [
            ['newest', `${n}`],
            [`key-${n}`, `${n}`],
            [`key-${n - 3}`, 'null'],
          ] as const,
      ),
    );
    for (const replica of this.#cluster.brokers.keys()) {
      for (const partition of [0, 1, 2]) {
        const values = (await this.#read(replica, 'ledger', partition)).map(([, value]) => Number(value));
        const expected = this.committed.filter((n) => (n + 2) % 3 !== partition);
        assert.deepEqual(values, expected, `ledger-${partition} on broker ${replica}`);
      }
      const records = await this.#read(replica, 'state');
      assert.deepEqual(present(records), state, `state on broker ${replica}`);
      const aborted = records.filter(
        ([, value]) => value !== 'null' && !this.committed.includes(Number(value)),
      );
      assert.deepEqual(aborted, [], `aborted records of state on broker ${replica}`);
    }
    assert.equal((await committedOffsets(this.#client, 'ledger'))[0]?.offset, this.committed.at(-1));
  }
}
