// A minimal consumer with the classic protocol that joins again like real ones: eager rebalancing, one request at a time,
// heartbeats and commits by timers. It can be killed, paused, or told to leave, and its requests can be lost.

import assert from 'node:assert/strict';
import type { Prng } from '../../../common/base/prng.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import type { FetchedOffsets } from '../../../broker/core/group/offsets/offset-fetch.ts';
import { joinGroupRequest, type JoinGroupResponse } from '../../../common/protocol/generated/join-group.ts';
import { syncGroupRequest, type SyncGroupResponse } from '../../../common/protocol/generated/sync-group.ts';
import type { Coordinator, Outcome } from './coordinator.ts';
import { assignedNames, assignmentOf } from '../../support/groups/consumer-protocol.ts';
import { subscription } from '../../support/groups/group-fixture.ts';
import type { GroupLedger } from './group-ledger.ts';
import { groupId, SimClient, topicName, type ClientOptions } from './sim-client.ts';

export interface MemberOptions extends ClientOptions {
  readonly apiVersion: number;
  readonly partitionCount: number;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
}

const heartbeatMs = 1_500;
/** Request timeout. It must be longer than the slowest rebalance; the default of real clients is 30 s. */
const requestTimeoutMs = 14_000;

export class SimMember extends SimClient {
  readonly options: MemberOptions;
  generation = -1;
  #protocolName: string | null = null;

  constructor(coordinator: Coordinator, prng: Prng, ledger: GroupLedger, options: MemberOptions) {
    super(coordinator, prng, ledger, options);
    this.options = options;
  }

  start(): void {
    this.#join();
  }

  leave(): void {
    const request = {
      groupId,
      memberId: this.memberId,
      members: [{ memberId: this.memberId, groupInstanceId: this.options.groupInstanceId, reason: null }],
    };
    this.send('leave', { apiVersion: this.options.apiVersion >= 5 ? 3 : 2, request }, () => {});
    this.kill();
  }

  #rejoin(delayMs = 100 + this.prng.below(300)): void {
    this.attempt++;
    this.state = 'joining';
    this.owned.clear();
    this.later(delayMs, () => this.#join());
  }

  #join(): void {
    const { options } = this;
    const request = joinGroupRequest({
      groupId,
      memberId: this.memberId,
      groupInstanceId: options.groupInstanceId,
      sessionTimeoutMs: options.sessionTimeoutMs,
      rebalanceTimeoutMs: options.rebalanceTimeoutMs,
      protocolType: 'consumer',
      protocols: ['range', 'other'].map((name) => ({ name, metadata: subscription([topicName]) })),
    });
    const command = {
      apiVersion: options.apiVersion,
      request,
      clientId: options.name,
      clientHost: '/127.0.0.1',
      uniqueSuffix: String(this.coordinator.nextToken()),
      token: this.coordinator.nextToken(),
    };
    let isPending = true;
    this.send('join', command, (outcome) => {
      isPending = false;
      this.#onJoin(outcome);
    });
    this.later(requestTimeoutMs, () => {
      if (isPending) this.#rejoin();
    });
  }

  #onJoin(answer: Outcome<JoinGroupResponse>): void {
    if (answer === 'lost') return this.#rejoin();
    switch (answer.errorCode) {
      case errorCode.NONE:
        this.memberId = answer.memberId;
        this.generation = answer.generationId;
        this.#protocolName = answer.protocolName;
        assert.notEqual(this.memberId, '', 'a member has an id');
        return this.#sync(answer);
      case errorCode.MEMBER_ID_REQUIRED:
        assert(this.options.apiVersion >= 4 && this.memberId === '');
        this.memberId = answer.memberId;
        return this.#rejoin(0);
      default:
        this.#onError(answer.errorCode);
    }
  }

  #onError(code: number): void {
    switch (code) {
      case errorCode.UNKNOWN_MEMBER_ID:
        this.memberId = '';
        return this.#rejoin();
      case errorCode.REBALANCE_IN_PROGRESS:
      case errorCode.ILLEGAL_GENERATION:
        return this.#rejoin();
      case errorCode.FENCED_INSTANCE_ID:
        assert.notEqual(this.options.groupInstanceId, null);
        return this.kill();
      default:
        assert.fail(`no client expects ${errorName(code)} here`);
    }
  }

  #sync(answer: JoinGroupResponse): void {
    const assignments = answer.leader === this.memberId && !answer.skipAssignment ? this.#assign(answer) : [];
    const request = syncGroupRequest({
      groupId,
      memberId: this.memberId,
      generationId: this.generation,
      groupInstanceId: this.options.groupInstanceId,
      protocolType: 'consumer',
      protocolName: this.#protocolName,
      assignments,
    });
    const command = { apiVersion: 5, request, token: this.coordinator.nextToken() };
    const life = this.coordinator.deletions;
    let isPending = true;
    this.send('sync', command, (outcome) => {
      isPending = false;
      this.#onSync(life, outcome);
    });
    this.later(requestTimeoutMs, () => {
      if (isPending) this.#rejoin();
    });
    this.later(heartbeatMs, () => this.#heartbeat());
  }

  #assign(answer: JoinGroupResponse): { memberId: string; assignment: Uint8Array }[] {
    assert(
      answer.members.some(({ memberId }) => memberId === this.memberId),
      'the leader is in the list of members',
    );
    return answer.members.flatMap(({ memberId }, index) => {
      const mine: number[] = [];
      for (let at = index; at < this.options.partitionCount; at += answer.members.length) mine.push(at);
      // Some leaders leave out members without partitions.
      return mine.length === 0 ? [] : [{ memberId, assignment: assignmentOf({ [topicName]: mine }) }];
    });
  }

  #onSync(life: number, answer: Outcome<SyncGroupResponse>): void {
    if (answer === 'lost') return this.#rejoin();
    if (answer.errorCode !== errorCode.NONE) return this.#onError(answer.errorCode);
    const partitions = assignedNames(answer.assignment)[topicName] ?? [];
    const name = this.options.groupInstanceId ?? this.memberId;
    this.ledger.own(`${life} ${this.generation}`, name, partitions);
    const command = { groupId, topics: [{ name: topicName, topicId: zeroUuid, partitions }] };
    const sent = this.ledger.acknowledged();
    this.send('fetchOffsets', command, (outcome) => {
      if (outcome === 'lost') return this.#rejoin();
      const { topics } = outcome as FetchedOffsets;
      for (const { partition, offset } of topics[0]!.partitions) {
        const place = `${topicName}:${partition}`;
        this.ledger.fetched(sent, place, Number(offset));
        this.ledger.take(this, place);
        this.owned.set(place, Math.max(Number(offset), 0));
      }
      this.state = 'stable';
      this.later(this.prng.below(1_000), () => this.#commit());
    });
  }

  #heartbeat(): void {
    const request = {
      groupId,
      generationId: this.generation,
      memberId: this.memberId,
      groupInstanceId: this.options.groupInstanceId,
    };
    this.send('heartbeat', request, (outcome: Outcome<{ errorCode: number }>) => {
      if (outcome !== 'lost' && outcome.errorCode !== errorCode.NONE) return this.#onError(outcome.errorCode);
      this.later(heartbeatMs, () => this.#heartbeat());
    });
  }

  #commit(): void {
    for (const [place, at] of this.owned) this.owned.set(place, at + this.prng.below(5));
    const partitions = [...this.owned].map(([place, offset]) => ({
      partition: Number(place.split(':')[1]),
      offset,
      leaderEpoch: -1,
      metadata: null,
    }));
    const command = {
      apiVersion: 8,
      groupId,
      generation: this.generation,
      memberId: this.memberId,
      groupInstanceId: this.options.groupInstanceId,
      retentionTimeMs: -1,
      topics: [{ name: topicName, topicId: zeroUuid, partitions }],
    };
    const { era } = this.ledger;
    this.send('commit', command, (outcome: Outcome<readonly (readonly number[])[]>) => {
      const code = outcome === 'lost' ? undefined : outcome[0]![0];
      if (code !== undefined && code !== errorCode.NONE) return this.#onError(code);
      if (code !== undefined)
        for (const one of partitions) this.ledger.committed(`${topicName}:${one.partition}`, one.offset, era);
      this.later(500 + this.prng.below(1_500), () => this.#commit());
    });
  }
}
