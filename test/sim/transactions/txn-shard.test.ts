// Tests one partition of the transaction coordinator with its log: markers are sent when the result is committed, again until all
// partitions have them, and also after a restart.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { BrokerId, ProducerId } from '../../../common/base/brand.ts';
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { ProducerResponse } from '../../../broker/core/txn/txn-view.ts';
import { CoordinatorRefusal } from '../../../broker/host/coordinator/held-answers.ts';
import { MarkerSender } from '../../../broker/host/transactions/marker-sender.ts';
import { TxnShard } from '../../../broker/host/transactions/txn-shard.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { WriteTxnMarkersRequest } from '../../../common/protocol/generated/write-txn-markers.ts';
import { CoordinatorBench } from '../groups/coordinator-bench.ts';
import type { LogFixture } from '../log/log-fixture.ts';

class Bench extends CoordinatorBench {
  readonly shard: TxnShard;
  readonly markers: MarkerSender;
  /** Every marker that was sent: broker, producer epoch, result, partition. */
  readonly sent: string[] = [];
  /** Leaders of the partitions of topic `a`. */
  leaders = [1, 2];
  /** Error codes of the next markers; then NONE. */
  codes: number[] = [];
  /** This broker gets markers and never responds. */
  silent: number | undefined;

  constructor(fixture?: LogFixture) {
    super(fixture, () => this.shard);
    this.markers = new MarkerSender({
      ...this.dependencies,
      tasks: this.dependencies.nodeTasks,
      image: () => this.#image(),
      write: (to, request) => this.#write(to, request),
    });
    this.shard = new TxnShard(this.partition, {
      ...this.dependencies,
      markers: this.markers,
      config: {
        transactionMaxTimeoutMs: 900_000,
        transactionalIdExpirationMs: 1_000_000,
        transactionVersion: () => 2,
      },
    });
  }

  #image(): MetadataImage {
    const partitions = this.leaders.map((leader) => ({ leader }));
    return { topics: { visibleByName: new Map([['a', { partitions }]]), formerOwners: new Map() } } as never;
  }

  async #write(to: BrokerId, { markers }: WriteTxnMarkersRequest): Promise<never> {
    const answer = markers.map(({ producerId, producerEpoch, transactionResult, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => {
          this.sent.push(
            `${to} ${producerEpoch} ${transactionResult ? 'commit' : 'abort'} ${partitionIndex}`,
          );
          return { partitionIndex, errorCode: this.codes.shift() ?? errorCode.NONE };
        }),
      })),
    }));
    if (to === this.silent) await new Promise(() => {});
    return { markers: answer } as never;
  }

  /** Begins a transaction on both partitions. */
  async begin(): Promise<ProducerResponse> {
    const freshProducerId = 5 as ProducerId;
    const transactionalId = 't';
    const command = { transactionalId, timeoutMs: 10_000, current: undefined, freshProducerId };
    const producer = await this.#answered(this.shard.ask('initProducer', command));
    const topics = [{ topic: 'a', partitionIds: [0, 1] }];
    const { producerId, producerEpoch } = producer;
    const adding = { transactionalId, producerId, producerEpoch, topics, clientVersion: 2 };
    assert.equal(await this.#answered(this.shard.ask('addPartitions', adding)), errorCode.NONE);
    return producer;
  }

  end({ producerId, producerEpoch }: ProducerResponse): Promise<ProducerResponse | CoordinatorRefusal> {
    const producer = { transactionalId: 't', producerId, producerEpoch };
    return this.shard.ask('end', {
      ...producer,
      isCommitted: true,
      clientVersion: 2,
      freshProducerId: producerId,
    });
  }

  async #answered<Response>(answer: Promise<Response | CoordinatorRefusal>): Promise<Response> {
    this.flush();
    const response = await answer;
    assert(!(response instanceof CoordinatorRefusal));
    return response;
  }

  /** Writes what was appended, and lets time pass. */
  async run(ms: number): Promise<void> {
    this.flush();
    await this.pass(ms);
    this.flush();
    await this.pass(0);
  }

  get state(): string | undefined {
    return this.shard.machine?.transaction('t')?.state;
  }
}

test('markers are sent when the result is in the log, and then the transaction is complete', async () => {
  const bench = new Bench();
  await bench.shard.load();
  const ended = bench.end(await bench.begin());
  await bench.pass(1_000);
  assert.deepEqual(bench.sent, []);
  await bench.run(1);
  assert.deepEqual(bench.sent, ['1 1 commit 0', '2 1 commit 1']);
  assert.equal((await ended).errorCode, errorCode.NONE);
  assert.equal(bench.state, 'CompleteCommit');
});

test('a result that the disk has rejected is never sent', async () => {
  const bench = new Bench();
  await bench.shard.load();
  const ended = bench.end(await bench.begin());
  bench.failsAppends = true;
  bench.flush();
  assert.equal((await ended).errorCode, errorCode.NOT_COORDINATOR);
  bench.failsAppends = false;
  await bench.run(5_000);
  assert.deepEqual(bench.sent, []);
  assert.equal(bench.state, 'Ongoing');
});

test('markers are repeated until each partition has one, also at a new leader', async () => {
  const bench = new Bench();
  await bench.shard.load();
  const producer = await bench.begin();
  bench.leaders = [1, -1];
  bench.codes = [errorCode.NOT_LEADER_OR_FOLLOWER, errorCode.REQUEST_TIMED_OUT];
  void bench.end(producer);
  await bench.run(5_000);
  assert.deepEqual(bench.sent, ['1 1 commit 0', '1 1 commit 0', '1 1 commit 0']);
  assert.equal(bench.state, 'PrepareCommit');
  bench.leaders = [1, 3];
  bench.markers.onNewLeaders();
  await bench.run(0);
  assert.equal(bench.sent.at(-1), '3 1 commit 1');
  assert.equal(bench.state, 'CompleteCommit');
});

test('a new leader gets the marker at once, although the former one has not responded', async () => {
  const bench = new Bench();
  await bench.shard.load();
  const producer = await bench.begin();
  bench.silent = 2;
  void bench.end(producer);
  await bench.run(1);
  assert.deepEqual(bench.sent, ['1 1 commit 0', '2 1 commit 1']);
  bench.markers.onNewLeaders();
  await bench.run(1);
  assert.equal(bench.sent.length, 2, 'the leaders are the same');
  bench.leaders = [1, 3];
  bench.markers.onNewLeaders();
  await bench.run(1);
  assert.equal(bench.sent.at(-1), '3 1 commit 1');
  assert.equal(bench.state, 'CompleteCommit');
});

test('after a restart, the markers are sent again, and a timeout is still in effect', async () => {
  const before = new Bench();
  await before.shard.load();
  before.leaders = [-1, -1];
  void before.end(await before.begin());
  await before.run(1_000);
  assert.equal(before.state, 'PrepareCommit');
  before.shard.close();

  const after = new Bench(before.fixture);
  await after.shard.load();
  await after.run(1);
  assert.deepEqual(after.sent, ['1 1 commit 0', '2 1 commit 1']);
  assert.equal(after.state, 'CompleteCommit');
  await after.begin();
  after.shard.close();

  const last = new Bench(after.fixture);
  await last.shard.load();
  await last.pass(30_000);
  await last.run(1);
  assert.deepEqual(last.sent, ['1 3 abort 0', '2 3 abort 1']);
  assert.equal(last.state, 'CompleteAbort');
});

test('a request waits for the markers of the transaction before', async () => {
  const bench = new Bench();
  await bench.shard.load();
  bench.leaders = [-1, -1];
  void bench.end(await bench.begin());
  bench.flush();
  const waits: string[] = [];
  void bench.shard.markersWritten('t', 100).then(() => waits.push('timeout'));
  void bench.shard.markersWritten('t', 10_000).then(() => waits.push('written'));
  await bench.run(99);
  assert.deepEqual(waits, []);
  await bench.run(1);
  assert.deepEqual(waits, ['timeout']);
  bench.leaders = [1, 1];
  await bench.run(2_000);
  assert.deepEqual(waits, ['timeout', 'written']);
});
