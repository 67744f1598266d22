// A minimal consumer with the new protocol (KIP-848). It sends one heartbeat at a time, with all fields after a lost response. It
// commits before it revokes partitions, fetches offsets before it reads new ones, and joins again when it is fenced.

import assert from 'node:assert/strict';
import type { Prng } from '../../../common/base/prng.ts';
import type { FetchedOffsets } from '../../../broker/core/group/offsets/offset-fetch.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import {
  consumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import type { Coordinator, Outcome } from './coordinator.ts';
import type { GroupLedger } from './group-ledger.ts';
import { groupId, SimClient, topicName, type ClientOptions } from './sim-client.ts';

export interface ConsumerOptions extends ClientOptions {
  /** Null: subscribes to the topic by name. */
  readonly pattern: string | null;
  readonly assignor: string | null;
  readonly rebalanceTimeoutMs: number;
}

const retryMs = 500;
/** Longer than the session of a member that was killed. */
const releaseTimeoutMs = 15_000;

export class SimConsumer extends SimClient {
  readonly options: ConsumerOptions;
  generation = 0;
  /** The last assignment from the coordinator. */
  #target = new Set<string>();
  /** Partitions in the last heartbeat that got a response. */
  #reportedPartitions = '';
  #sendsAllFields = true;
  #isReconciling = false;
  #rejections = 0;
  /** Number of resets when this attempt began. */
  #era = 0;
  /** Number of heartbeats. Only the response to the latest one counts. */
  #heartbeats = 0;

  constructor(coordinator: Coordinator, prng: Prng, ledger: GroupLedger, options: ConsumerOptions) {
    super(coordinator, prng, ledger, options);
    this.options = options;
    this.memberId = `${options.name}-${coordinator.nextToken()}`;
  }

  start(): void {
    this.#era = this.ledger.era;
    this.#heartbeat();
    this.later(this.prng.below(1_000), () => this.#commitSometimes());
  }

  leave(): void {
    const { groupInstanceId } = this.options;
    const memberEpoch = groupInstanceId !== null && this.prng.chance(0.6) ? -2 : -1;
    const request = { groupId, memberId: this.memberId, memberEpoch, instanceId: groupInstanceId };
    this.send('consumerHeartbeat', this.#command(request), () => {});
    this.kill();
  }

  #command(request: Parameters<typeof consumerGroupHeartbeatRequest>[0]): object {
    return {
      apiVersion: 1,
      request: consumerGroupHeartbeatRequest(request),
      clientId: this.options.name,
      clientHost: '/127.0.0.1',
      uniqueId: 'never used',
    };
  }

  #heartbeat(): void {
    const { options, generation } = this;
    const places = [...this.owned.keys()].sort();
    const ownedText = places.join(' ');
    const sendsAllFields = this.#sendsAllFields || generation === 0;
    const beat = ++this.#heartbeats;
    const command = this.#command({
      groupId,
      memberId: this.memberId,
      memberEpoch: generation,
      instanceId: options.groupInstanceId,
      rebalanceTimeoutMs: sendsAllFields ? options.rebalanceTimeoutMs : -1,
      subscribedTopicNames: sendsAllFields ? (options.pattern === null ? [topicName] : []) : null,
      subscribedTopicRegex: sendsAllFields ? options.pattern : null,
      serverAssignor: sendsAllFields ? options.assignor : null,
      topicPartitions: sendsAllFields || ownedText !== this.#reportedPartitions ? this.#listed(places) : null,
    });
    this.send('consumerHeartbeat', command, (answer) => {
      if (beat !== this.#heartbeats) return;
      if (answer !== 'lost') this.#reportedPartitions = ownedText;
      this.#onHeartbeat(answer);
    });
  }

  #listed(places: readonly string[]): { topicId: never; partitions: number[] }[] {
    const topics = new Map<string, number[]>();
    for (const place of places) {
      const [name, partition] = place.split(':') as [string, string];
      topics.set(name, [...(topics.get(name) ?? []), Number(partition)]);
    }
    return [...topics].flatMap(([name, partitions]) => {
      const topic = this.coordinator.topics.visibleByName(name);
      return topic === undefined ? [] : [{ topicId: topic.topicId as never, partitions }];
    });
  }

  #onHeartbeat(answer: Outcome<ConsumerGroupHeartbeatResponse>): void {
    if (answer === 'lost') {
      this.#sendsAllFields = true;
      return this.#heartbeatLater(retryMs);
    }
    switch (answer.errorCode) {
      case errorCode.NONE:
        break;
      case errorCode.FENCED_MEMBER_EPOCH:
      case errorCode.UNKNOWN_MEMBER_ID:
        return this.#rejoin();
      case errorCode.UNRELEASED_INSTANCE_ID:
        assert.notEqual(this.options.groupInstanceId, null);
        // The other member with this instance id is alive, so this client gives up.
        if (++this.#rejections * retryMs > releaseTimeoutMs) return this.kill();
        return this.#heartbeatLater(retryMs);
      case errorCode.FENCED_INSTANCE_ID:
        assert.notEqual(this.options.groupInstanceId, null);
        return this.kill();
      default:
        assert.fail(`no consumer expects ${errorName(answer.errorCode)} here: ${answer.errorMessage}`);
    }
    this.generation = answer.memberEpoch;
    this.#sendsAllFields = false;
    if (answer.assignment !== null) {
      const { topics } = this.coordinator;
      this.#target = new Set(
        answer.assignment.topicPartitions.flatMap(({ topicId, partitions }) => {
          const name = topics.visibleById(topicId)?.name;
          return name === undefined ? [] : partitions.map((partition) => `${name}:${partition}`);
        }),
      );
    }
    this.#reconcile();
    this.#heartbeatLater(Math.min(answer.heartbeatIntervalMs, 1_500));
  }

  #heartbeatLater(delayMs: number): void {
    const beat = this.#heartbeats;
    this.later(delayMs, () => {
      if (beat === this.#heartbeats) this.#heartbeat();
    });
  }

  #rejoin(): void {
    // A client that was fenced by a reset may commit its position once more, without an epoch.
    if (this.ledger.era > this.#era && this.prng.chance(0.5)) this.#sendCommit(new Map(this.owned), -1);
    this.attempt++;
    this.owned.clear();
    this.#target.clear();
    this.#reportedPartitions = '';
    this.#isReconciling = false;
    this.generation = 0;
    this.state = 'joining';
    this.later(this.prng.below(300), () => this.start());
  }

  /** Moves to the target assignment: revokes partitions first, then starts to read new ones. */
  #reconcile(): void {
    const lost = [...this.owned.keys()].filter((place) => !this.#target.has(place));
    const missing = [...this.#target].filter((place) => !this.owned.has(place));
    if (lost.length === 0 && missing.length === 0) this.state = 'stable';
    else if (!this.#isReconciling) {
      this.#isReconciling = true;
      if (lost.length > 0) this.#commit(() => this.later(this.prng.below(300), () => this.#revoke()));
      else this.#startReading(missing);
    }
  }

  #revoke(): void {
    const { generation } = this;
    const lost = new Map([...this.owned].filter(([place]) => !this.#target.has(place)));
    for (const place of lost.keys()) this.owned.delete(place);
    // An application may commit late for a partition that was revoked. The protocol rejects that only once the epoch has changed, and a
    // second revocation delays the change.
    if (this.prng.chance(0.3))
      this.later(this.prng.between(500, 6_000), () => {
        if (this.generation !== generation) this.#sendCommit(lost, generation);
      });
    this.#isReconciling = false;
    this.#heartbeat();
  }

  #startReading(places: readonly string[]): void {
    const sent = this.ledger.acknowledged();
    const topics = this.#listed(places).map(({ topicId, partitions }) => ({
      name: this.coordinator.topics.visibleById(topicId)!.name,
      topicId,
      partitions,
    }));
    const member = { memberId: this.memberId, memberEpoch: this.generation };
    this.send('fetchOffsets', { groupId, member, topics }, (outcome: Outcome<FetchedOffsets>) => {
      this.#isReconciling = false;
      // The request was lost or had an old epoch. The next heartbeat tries again.
      if (outcome === 'lost' || outcome.errorCode !== errorCode.NONE) return;
      for (const topic of outcome.topics) {
        for (const { partition, offset } of topic.partitions) {
          const place = `${topic.name}:${partition}`;
          if (!this.#target.has(place) || this.owned.has(place)) continue;
          this.ledger.fetched(sent, place, Number(offset));
          this.ledger.take(this, place);
          this.owned.set(place, Math.max(Number(offset), 0));
        }
      }
      this.#reconcile();
    });
  }

  #commitSometimes(): void {
    this.#commit(() => this.later(500 + this.prng.below(1_500), () => this.#commitSometimes()));
  }

  #commit(then: () => void): void {
    for (const [place, at] of this.owned) this.owned.set(place, at + this.prng.below(5));
    this.#sendCommit(new Map(this.owned), this.generation, then);
  }

  #sendCommit(offsets: ReadonlyMap<string, number>, generation: number, then: () => void = () => {}): void {
    const topics = this.#listed([...offsets.keys()]).map(({ topicId, partitions }) => {
      const { name } = this.coordinator.topics.visibleById(topicId)!;
      return {
        name,
        topicId,
        partitions: partitions.map((partition) => ({
          partition,
          offset: offsets.get(`${name}:${partition}`)!,
          leaderEpoch: -1,
          metadata: null,
        })),
      };
    });
    const command = {
      apiVersion: 9,
      groupId,
      generation,
      memberId: this.memberId,
      groupInstanceId: this.options.groupInstanceId,
      retentionTimeMs: -1,
      topics,
    };
    const { era } = this.ledger;
    this.send('commit', command, (outcome: Outcome<readonly (readonly number[])[]>) => {
      if (outcome === 'lost') return then();
      for (const [topicAt, { name, partitions }] of topics.entries()) {
        for (const [at, { partition, offset }] of partitions.entries()) {
          const code = outcome[topicAt]![at]!;
          if (code === errorCode.NONE) this.ledger.committed(`${name}:${partition}`, offset, era);
          else if (code === errorCode.UNKNOWN_MEMBER_ID) return this.#rejoin();
        }
      }
      then();
    });
  }
}
