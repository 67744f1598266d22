/**
 * Topics that a repair of something else must not change: a ledger, an emptied, a compacted and a tiered one,
 * with a group that has read a part of each. The ledger gets a record after each check.
 */
import assert from 'node:assert/strict';
import { record } from './batch.ts';
import type { RawClient } from './raw-client.ts';

interface Bystander {
  readonly topic: string;
  readonly configs: Readonly<Record<string, string>>;
  readonly start: number;
  /** By offset. The first letter is the key. */
  readonly values: string[];
}

export const bystanderGroup = 'witnesses';
export const tieredBystander = 'witness-tiered';
export const ledgerBystander = 'witness-ledger';
const committedOffset = 2;

export const keyed = (value: string): ReturnType<typeof record> =>
  record(value, { key: Buffer.from(value[0]!) });

export async function valuesFrom(client: RawClient, topic: string, start = 0): Promise<string[]> {
  return (await client.readAll(topic, start)).map(({ value }) => Buffer.from(value!).toString());
}

export class Bystanders {
  readonly #all: Bystander[] = [
    { topic: ledgerBystander, configs: {}, start: 0, values: ['a', 'b', 'c'] },
    { topic: 'witness-empty', configs: {}, start: 2, values: ['a', 'b'] },
    {
      topic: 'witness-compacted',
      configs: { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' },
      start: 0,
      values: ['a-replaced', 'b', 'a', 'c'],
    },
  ];
  readonly #leaderOf: (topic: string) => Promise<RawClient>;

  /** `leaderOf` also gets `__consumer_offsets`, for the coordinator of the group. */
  constructor(leaderOf: (topic: string) => Promise<RawClient>, hasBucket: boolean) {
    this.#leaderOf = leaderOf;
    const configs = {
      'remote.storage.enable': 'true',
      'local.retention.ms': '1',
      'file.delete.delay.ms': '0',
    };
    if (hasBucket) this.#all.push({ topic: tieredBystander, configs, start: 1, values: ['a', 'b', 'c'] });
  }

  /** `client` is at the first of `replicas`. `untilUploaded` gives each tiered record an object of its own. */
  async create(
    client: RawClient,
    replicas: readonly number[],
    untilUploaded: () => Promise<void>,
  ): Promise<void> {
    for (const { topic, configs, start, values } of this.#all) {
      await client.createTopic(topic, { configs, replicas: [replicas] });
      for (const value of values) {
        await client.append(topic, [keyed(value)]);
        if (topic === tieredBystander) await untilUploaded();
      }
      if (start > 0) assert.equal((await client.deleteRecords(topic, start)).errorCode, 0);
    }
    for (const { topic } of this.#all)
      await (await this.#leaderOf('__consumer_offsets')).mustCommit(bystanderGroup, topic, {
        0: committedOffset,
      });
  }

  /** Only reads. */
  async assertUnchanged(): Promise<void> {
    const coordinator = await this.#leaderOf('__consumer_offsets');
    await coordinator.untilCoordinated(bystanderGroup);
    const isLatest = (value: string): boolean => !value.endsWith('-replaced');
    for (const { topic, start, values } of this.#all) {
      const client = await this.#leaderOf(topic);
      const range = [await client.logStart(topic), await client.highWatermark(topic)];
      assert.deepEqual([topic, ...range], [topic, start, values.length]);
      const read = start < values.length ? await valuesFrom(client, topic, start) : [];
      assert.deepEqual(read.filter(isLatest), values.slice(start).filter(isLatest), topic);
      assert.deepEqual(await coordinator.committed(bystanderGroup, topic, [0]), [committedOffset], topic);
    }
  }

  async extendLedger(): Promise<void> {
    const { topic, values } = this.#all[0]!;
    const value = `entry-${values.length}`;
    assert.equal(await (await this.#leaderOf(topic)).append(topic, [keyed(value)]), values.length);
    values.push(value);
  }
}
