/** One of each thing that expires by the clock. Broker 1 is the active controller, and leads all of them. */
import assert from 'node:assert/strict';
// A simulation does not wait for files, so this module must be loaded before the first transaction.
import '../../../broker/host/transactions/transaction-coordinator.ts';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { listGroupsApi, listGroupsRequest } from '../../../common/protocol/generated/list-groups.ts';
import {
  listTransactionsApi,
  listTransactionsRequest,
} from '../../../common/protocol/generated/list-transactions.ts';
import { record } from '../../support/wire/batch.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { keysIn, takePoint } from '../remote/restore-fixture.ts';
import { tiered, type TieredFixture } from '../remote/tiered-fixture.ts';
import { readers } from '../scenario/scenario-client.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import { wholeLog } from '../world/whole-log.ts';

export const monthMs: number = 30 * 86_400_000;
export const perishableSettings: readonly string[] = [
  'offsets.topic.replication.factor=1',
  'transaction.state.log.replication.factor=1',
  'transaction.state.log.min.isr=1',
  'auto.replica.rebalance.enable=false',
  'log.cleaner.backoff.ms=500',
  'offsets.retention.check.interval.ms=200',
  'transaction.remove.expired.transaction.cleanup.interval.ms=200',
];

const compacted = {
  'cleanup.policy': 'compact',
  'min.cleanable.dirty.ratio': '0',
  'max.compaction.lag.ms': '1',
};

export class PerishableData {
  readonly #fixture: TieredFixture;
  #object = '';
  #point = '';

  constructor(fixture: TieredFixture) {
    this.#fixture = fixture;
  }

  /** Clients have the true time. */
  get #timestamp(): number {
    return Math.floor(simEpochMs + this.#fixture.cluster.nowMs);
  }

  async #append(topic: string, key: string, value: string | null): Promise<void> {
    const fields = { key: Buffer.from(key), timestamp: this.#timestamp };
    await this.#fixture.client.at(1).append(topic, [record(value, fields)]);
  }

  async create(): Promise<void> {
    const fixture = this.#fixture;
    const { cluster, admin } = fixture;
    const topics = {
      [orders]: tiered,
      plain: {},
      appended: { 'message.timestamp.type': 'LogAppendTime' },
      held: {
        'retention.ms': '1000',
        'caudal.retention.keep.for': readers,
        'caudal.retention.keep.ms': '86400000',
      },
      compacted,
      deleted: {},
      purged: {},
    };
    for (const [name, configs] of Object.entries(topics)) await cluster.create(name, [1], configs);
    const defaults = { timeoutMs: 10_000, timestamp: this.#timestamp };
    const producer = new RawProducer(new ClusterClient(admin.client), 'payments', defaults);
    await producer.init();
    const offsets = [orders, 'held'].map((topic) => ({ topic, partition: 0, offset: 0 }));
    await commitOffsets(admin.client, readers, offsets);
    for (const name of ['__consumer_offsets', '__transaction_state']) await admin.move([1], name);
    assert.deepEqual(await commitOffsets(admin.client, readers, offsets), []);
    // The other group outlives its offsets, because it gets reports of unread records.
    await commitOffsets(admin.client, 'idle', [{ topic: 'compacted', partition: 0, offset: 0 }]);
    const identity = await producer.init();
    assert.equal(await producer.produce(identity, { topic: 'plain', value: 'value' }), 'NONE');
    await producer.end(identity, true);
    for (const name of Object.keys(topics)) await this.#append(name, 'tombstone', null);
    await fixture.untilRemote(1);
    this.#object = fixture.keys[0]!;
    await takePoint(fixture);
    this.#point = keysIn(fixture, 'points').at(-1)!;
    // The last point with this topic stays for a day.
    await deleteTopics(admin.client, ['purged']);
    await admin.set('broker', 'caudal.topic.undelete.ms', 86_400_000);
    await deleteTopics(admin.client, ['deleted']);
    await fixture.sleep(2_000);
  }

  /** Gives each kind of expiry its turn. Returns the kinds, split by what has become of them. */
  async afterSweeps(): Promise<{ readonly alive: string[]; readonly expired: string[] }> {
    const fixture = this.#fixture;
    const { cluster, client } = fixture;
    await fixture.sleep(3_000);
    await this.#append('compacted', 'other', 'value');
    for (let count = 0; count < 4; count++) await takePoint(fixture);
    await fixture.sleep(12_000);
    const hasRecords = (topic: string): boolean => cluster.log(1, topic).logStartOffset === 0;
    const { errorCode, transactionStates } = await client
      .at(1)
      .request(listTransactionsApi, 0, listTransactionsRequest({}));
    assert.equal(errorCode, 0);
    const { groups } = await client.at(1).request(listGroupsApi, 0, listGroupsRequest({}));
    const kinds = Object.entries({
      records: hasRecords('plain'),
      'records with LogAppendTime': hasRecords('appended'),
      'held records': hasRecords('held'),
      'tiered records': hasRecords(orders),
      object: fixture.keys.includes(this.#object),
      tombstone: (await wholeLog(cluster.log(1, 'compacted'))).includes('tombstone'),
      producer: cluster.log(1, 'plain').producers.size > 0,
      offset: (await client.committed(1)) === 0,
      group: groups.some(({ groupId }) => groupId === 'idle'),
      'transactional id': transactionStates.length > 0,
      'deleted topic': cluster.image.topics.deleted.size > 0,
      'restore point': keysIn(fixture, 'points').includes(this.#point),
    });
    const those = (isAlive: boolean): string[] =>
      kinds.filter(([, is]) => is === isAlive).map(([kind]) => kind);
    return { alive: those(true), expired: those(false) };
  }
}
