/** A producer with its own transactional id and group. It is brought into a situation, sends one request, and reports the effects. */
import assert from 'node:assert/strict';
import type { Uuid } from '../../../../common/base/brand.ts';
import { describeProducersApi } from '../../../../common/protocol/generated/describe-producers.ts';
import { eventually } from '../../../support/brokers/peer-fixture.ts';
import type { WireClient } from '../../../support/wire/client.ts';
import type { CommittingMember, WireIdentity } from '../../../support/wire/transaction-requests.ts';
import { type ProducerResponse, RawProducer } from '../../../support/wire/raw-producer.ts';

export interface Place {
  readonly client: WireClient;
  readonly topic: string;
  readonly topicId: Uuid;
}

/** Versions of the requests of a client that keeps its epoch, and of one with transaction version 2. */
export const clients = {
  old: { produce: 9, offset: 3, end: 3 },
  new: { produce: 12, offset: 5, end: 5 },
} as const;

type Versions = (typeof clients)[keyof typeof clients];

/** No broker hands out producer ids from here on. */
export const foreignIds = 1_000_000;

export class Conversation {
  readonly place: Place;
  readonly groupId: string;
  readonly producer: RawProducer;
  /** The producer id and epoch that the client got last. */
  identity: WireIdentity;
  /** The sequence of the next record in this epoch. */
  sequence = 0;

  constructor(place: Place, number: number) {
    this.place = place;
    this.groupId = `group-${number}`;
    this.producer = new RawProducer(place.client, `producer-${number}`);
    this.identity = { producerId: 2 * foreignIds + number, producerEpoch: 1 };
  }

  /** Begins with epoch 1, so that an earlier epoch exists. */
  async init(timeoutMs = 900_000): Promise<void> {
    await this.producer.init();
    this.#take(await this.producer.init({ timeoutMs }));
  }

  #take({ code, ...identity }: ProducerResponse): void {
    assert.equal(code, 'NONE');
    if (identity.producerId < 0) return;
    this.identity = identity;
    this.sequence = 0;
  }

  async add(): Promise<void> {
    assert.deepEqual(await this.producer.add(this.identity, { [this.place.topic]: [0] }), ['NONE']);
    assert.equal(await this.producer.addOffsets(this.identity, this.groupId), 'NONE');
  }

  /** Begins a transaction with a record and an offset. */
  async write(versions: Versions): Promise<void> {
    if (versions === clients.old) await this.add();
    assert.equal(await this.produce(this.identity, this.sequence++, versions.produce), 'NONE');
    assert.equal(await this.commitOffset(this.identity, versions.offset), 'NONE');
  }

  async end(versions: Versions, committed: boolean): Promise<void> {
    this.#take(await this.producer.end(this.identity, committed, versions.end));
    await this.producer.settled();
  }

  async timeOut(): Promise<void> {
    await this.init(1);
    await this.producer.add(this.identity, { [this.place.topic]: [0] });
    await eventually(
      () => this.producer.settled(),
      (state) => state === 'CompleteAbort',
    );
  }

  produce(sender: WireIdentity, baseSequence: number, version: number): Promise<string> {
    return this.producer.produce(sender, { ...this.place, value: 'x', baseSequence }, version);
  }

  commitOffset(sender: WireIdentity, version: number, member: CommittingMember = {}): Promise<string> {
    return this.producer.commitOffset(
      sender,
      { ...this.place, groupId: this.groupId, offset: 1, member },
      version,
    );
  }

  /** Waits until both coordinators serve. */
  async findCoordinators(): Promise<void> {
    await this.producer.findCoordinator();
    await this.place.client.untilCoordinated(this.groupId);
    await this.init();
  }

  /** The state of the transaction at its coordinator, in the partition and in the group. */
  async effects(): Promise<string> {
    const { client, topic } = this.place;
    const state = await this.producer.settled();
    const { producerEpoch, topics } = await this.producer.describe();
    const request = { topics: [{ name: topic, partitionIndexes: [0] }] };
    const described = await client.connection.request(describeProducersApi, 0, request);
    const { activeProducers } = described.topics[0]!.partitions[0]!;
    const stored = activeProducers.find(({ producerId }) => producerId === this.identity.producerId);
    const isOpen = stored !== undefined && stored.currentTxnStartOffset >= 0;
    const [offset] = await client.committed(this.groupId, topic, [0]);
    return [
      state === '' ? 'unknown' : `${state} in epoch ${producerEpoch} with ${topics.length}`,
      isOpen ? `open in epoch ${stored.producerEpoch} to ${stored.lastSequence}` : 'not open',
      `offset ${offset === 'UNSTABLE_OFFSET_COMMIT' ? 'pending' : offset}`,
    ].join(', ');
  }
}
