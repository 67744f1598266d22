/**
 * A consumer group with one member, a real client that reads the topic of the load and commits by itself. Committed offsets are
 * fetched all the time. A coordinator that is cut off may return old ones, which is no fault. So they are compared while the
 * cluster is healthy.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustHold } from '../../support/violation.ts';
import type { Member, MemberKind } from '../groups/members.ts';
import { committedRecords } from '../../support/wire/committed-values.ts';
import { partitions, topic } from './load.ts';
import { readRecord } from '../../../broker/core/group/group-codec.ts';

const fetchEveryMs = 200;

export class ReadingGroup {
  readonly name: string;
  readonly #member: Member;
  readonly #client: Cluster;
  /** By partition, the highest offset that the group was seen to have committed. */
  readonly #highest = new Map<number, number>();
  #stopping = false;
  readonly #watching: Promise<void>;

  private constructor(name: string, member: Member, client: Cluster) {
    this.name = name;
    this.#member = member;
    this.#client = client;
    this.#watching = this.#watch();
  }

  static async start(kind: MemberKind, bootstrap: string): Promise<ReadingGroup> {
    const member = await kind.start({ bootstrap, groupId: kind.name, topic });
    return new ReadingGroup(kind.name, member, clusterAt(bootstrap));
  }

  /** Resolves when the member has committed more in each partition. Checks that the cluster has lost no committed offset. */
  async untilProgress(client: Cluster, replay: string): Promise<void> {
    const before = new Map(this.#highest);
    const now = await this.#fetch(client);
    const back = [...before].filter(([partition, offset]) => (now.get(partition) ?? -1) < offset);
    if (back.length > 0) await this.#assertMovedByMember(client, back, replay);
    const reached = new Map(this.#highest);
    await this.#until(() =>
      Array.from({ length: partitions }, (_, partition) => partition).every(
        (partition) => (this.#highest.get(partition) ?? 0) > (reached.get(partition) ?? 0),
      ),
    );
  }

  /**
   * A client may commit an older offset after a newer one, when it retries a request whose response was lost. Then the log of the
   * coordinator has both. A commit that is not there was lost, or was never replicated.
   */
  async #assertMovedByMember(
    client: Cluster,
    back: readonly (readonly [partition: number, offset: number])[],
    replay: string,
  ): Promise<void> {
    const route = await client.route(offsetsTopicName);
    const own = coordinatorPartition(this.name, route.partitions.length);
    const committed = new Set<string>();
    for (const { key, value } of await committedRecords(client, offsetsTopicName, own)) {
      const record = readRecord(key!, value);
      if (record?.type !== 'OffsetCommit' || record.key.group !== this.name) continue;
      committed.add(`${record.key.partition}:${record.value?.offset}`);
    }
    await mustHold(replay, () => {
      for (const [partition, offset] of back)
        assert.ok(committed.has(`${partition}:${offset}`), `${this.name}: ${offset} in ${partition} is lost`);
    });
  }

  /** Resolves when the member has read each record below these offsets, and has committed them. */
  async untilRead(ends: ReadonlyMap<number, number>): Promise<void> {
    await mustHold(this.name, () =>
      this.#until(() => [...ends].every(([partition, end]) => (this.#highest.get(partition) ?? 0) >= end)),
    );
    const read = new Set(this.#member.records);
    const missing = [...ends].flatMap(([partition, end]) =>
      Array.from({ length: end }, (_, offset) => `${partition}:${offset}`).filter(
        (place) => !read.has(place),
      ),
    );
    await mustHold(this.name, () => assert.deepEqual(missing, []));
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    await this.#member.leave();
    await this.#watching;
    this.#client.close();
  }

  async #until(condition: () => boolean): Promise<void> {
    for (const end = performance.now() + patienceMs; !condition(); await sleep(fetchEveryMs)) {
      this.#member.assertRunning();
      assert.ok(performance.now() < end, `${this.name} is stuck at ${JSON.stringify([...this.#highest])}`);
    }
  }

  async #watch(): Promise<void> {
    while (!this.#stopping) {
      try {
        await this.#fetch(this.#client);
      } catch (error) {
        // Its broker is cut off or has ended.
        if (!(error instanceof KafkaClientError)) throw error;
      }
      await sleep(fetchEveryMs);
    }
  }

  async #fetch(client: Cluster): Promise<ReadonlyMap<number, number>> {
    const committed = await committedOffsets(client, this.name);
    for (const { partition, offset } of committed)
      this.#highest.set(partition, Math.max(Number(offset), this.#highest.get(partition) ?? 0));
    return new Map(committed.map(({ partition, offset }) => [partition, Number(offset)]));
  }
}
