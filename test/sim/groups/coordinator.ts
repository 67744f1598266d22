// A host of the group state machine on simulated time. The log commits with a delay, and responses wait for it. Joins and syncs can
// stay pending; a token identifies each of them. The host also simulates expiry, stalls of the event loop, and failures that may
// lose uncommitted records.
//
// A second machine, the shadow, applies only the stored records, from their bytes. It has the state that a new coordinator would
// load, and is compared with the first machine after each decision.

import assert from 'node:assert/strict';
import { wallMs } from '../../../common/base/brand.ts';
import type { Prng } from '../../../common/base/prng.ts';
import { answerToken, type AnswerToken } from '../../../common/base/machine.ts';
import { valueOf } from '../../../broker/core/group/classic/classic-group.ts';
import type { GroupConfig } from '../../../broker/core/group/group-config.ts';
import type { Released } from '../../../broker/core/group/group-decision.ts';
import {
  GroupMachine,
  type GroupCommandName,
  type GroupCommands,
} from '../../../broker/core/group/group-machine.ts';
import type { StoredRecord } from '../../../broker/core/group/group-records.ts';
import type { JoinGroupResponse } from '../../../common/protocol/generated/join-group.ts';
import type { SyncGroupResponse } from '../../../common/protocol/generated/sync-group.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { TopicTable } from '../../support/groups/topic-table.ts';
import type { EventQueue } from './event-queue.ts';
import { Fences } from './fences.ts';
import { checkConsumerGroup, checkStaticTargets, staticTargets } from './consumer-invariants.ts';
import { checkGroup } from './group-invariants.ts';
import {
  isStored,
  readRecord,
  writeRecordKey,
  writeRecordValue,
} from '../../../broker/core/group/group-codec.ts';

/** `lost`: the coordinator failed before it could answer. */
export type Outcome<Response> = Response | 'lost';
type Reply<Response> = (outcome: Outcome<Response>) => void;
type WaitingReply = Reply<JoinGroupResponse & SyncGroupResponse>;

/** The whole state is compared only after this number of decisions, because that is slow. */
const fullCheckEvery = 6;

interface LogEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

export class Coordinator {
  readonly queue: EventQueue;
  readonly prng: Prng;
  readonly config: GroupConfig;
  readonly topics: TopicTable = new TopicTable();
  machine: GroupMachine;
  #shadow: GroupMachine;
  /** Each entry is the batch of one decision, which is in the log completely or not at all. */
  #log: (readonly LogEntry[])[] = [];
  #committed = 0;
  /** Responses that are sent once the log is committed up to `end`. */
  #held: { readonly end: number; readonly send: Reply<never>; readonly response: unknown }[] = [];
  readonly fences: Fences = new Fences();
  readonly waiting: Map<AnswerToken, WaitingReply> = new Map();
  /** Number of times that the group was deleted. After a deletion, generations start again. */
  deletions = 0;
  #tokens = 0;
  #decisions = 0;
  /** Timers that were set before the latest failure are ignored. */
  #failures = 0;
  #stalledUntilMs = 0;

  constructor(queue: EventQueue, prng: Prng, config: GroupConfig) {
    this.queue = queue;
    this.prng = prng;
    this.config = config;
    this.machine = this.#empty();
    this.#shadow = this.#empty();
  }

  #empty(): GroupMachine {
    return new GroupMachine(this.config, this.topics);
  }

  nextToken(): AnswerToken {
    return answerToken(++this.#tokens);
  }

  /** Handles a request. During a stall of the event loop, requests wait until its end. */
  request<Name extends GroupCommandName>(
    name: Name,
    command: GroupCommands[Name]['command'],
    reply: Reply<NonNullable<GroupCommands[Name]['response']>>,
  ): void {
    const waitMs = this.#stalledUntilMs - this.queue.nowMs;
    if (waitMs > 0) {
      this.queue.after(waitMs, () => this.request(name, command, reply));
      return;
    }
    if (name === 'commit' && !this.#isInTime(command as GroupCommands['commit']['command']))
      return (reply as Reply<unknown>)('lost');
    this.#do(name, command, reply as Reply<unknown>);
  }

  /** Long after a reset, a commit without an epoch may be accepted and decrease offsets. Such commits are dropped here. */
  #isInTime({ generation }: GroupCommands['commit']['command']): boolean {
    return generation >= 0 || this.fences.isGuarded(this.queue.nowMs, this.deletions);
  }

  #do<Name extends GroupCommandName>(
    name: Name,
    command: GroupCommands[Name]['command'],
    reply: Reply<unknown>,
  ): void {
    const { records, response, released } = this.machine.decide(name, command, wallMs(this.queue.nowMs));
    const stored = records.filter(isStored);
    for (const record of stored) {
      if (name !== 'resetOffsets') this.#checkOffset(record);
      const isGroup = record.type === 'GroupMetadata' || record.type === 'ConsumerGroupMetadata';
      if (isGroup && record.value === null) this.deletions++;
      this.#checkEpochs(record);
    }
    if (name === 'commit')
      this.fences.checkCommit(command as GroupCommands['commit']['command'], stored, this.deletions);
    if (name === 'resetOffsets' && stored.length > 0)
      this.fences.raise(this.machine, (command as GroupCommands['resetOffsets']['command']).groupId, {
        nowMs: this.queue.nowMs,
        life: this.deletions,
        end: this.#log.length,
      });
    const targetsBefore = staticTargets(this.machine);
    for (const record of records) this.machine.apply(record);
    checkStaticTargets(this.machine, targetsBefore);
    if (stored.length > 0) this.#append(stored);
    if (response === undefined && (name === 'join' || name === 'sync')) {
      this.waiting.set((command as { token: AnswerToken }).token, reply as WaitingReply);
    } else {
      this.#hold(reply as Reply<never>, response);
    }
    this.#checkLeader(released);
    for (const { token, response: late } of released) {
      const send = this.waiting.get(token);
      assert(send !== undefined, `token ${token} was answered twice`);
      this.waiting.delete(token);
      this.#hold(send as Reply<never>, late);
    }
    if (records.some(({ type }) => type !== 'Deadline')) this.#check(stored.length > 0);
    this.#schedule();
  }

  #append(stored: readonly StoredRecord[]): void {
    const batch = stored.map((record): LogEntry => {
      const key = new Writer();
      const value = new Writer();
      writeRecordKey(key, record);
      return { key: key.toBytes(), value: writeRecordValue(value, record) ? value.toBytes() : null };
    });
    this.#log.push(batch);
    for (const { key, value } of batch) this.#shadow.apply(readRecord(key, value)!);
    const failures = this.#failures;
    const end = this.#log.length;
    this.queue.after(this.prng.below(20), () => {
      if (failures !== this.#failures) return;
      this.#committed = Math.max(this.#committed, end);
      this.#release();
    });
  }

  #hold(send: Reply<never>, response: unknown): void {
    this.#held.push({ end: this.#log.length, send, response });
    this.#release();
  }

  #release(): void {
    while (this.#held.length > 0 && this.#held[0]!.end <= this.#committed) {
      const { send, response } = this.#held.shift()!;
      send(response as never);
    }
  }

  /** Checks that the epochs of a group and of its members never decrease, as long as the group and the member exist. */
  #checkEpochs(record: StoredRecord): void {
    if (record.type !== 'ConsumerGroupMetadata' && record.type !== 'ConsumerGroupCurrentMemberAssignment')
      return;
    if (record.value === null) return;
    const before = this.machine.consumerGroup(record.key.groupId);
    if (record.type === 'ConsumerGroupMetadata') {
      assert(before === undefined || record.value.epoch >= before.epoch, 'the epoch of the group decreases');
      return;
    }
    const member = before?.members.get(record.key.memberId);
    const { memberEpoch } = record.value;
    if (member === undefined || memberEpoch < 0 || member.current.memberEpoch < 0) return;
    assert(memberEpoch >= member.current.memberEpoch, `the epoch of ${record.key.memberId} decreases`);
  }

  /** Checks that a committed offset decreases only by a reset. */
  #checkOffset(record: StoredRecord): void {
    if (record.type !== 'OffsetCommit' || record.value === null) return;
    const before = this.#offset(record.key.group, record.key.topic, record.key.partition);
    const { offset } = record.value;
    assert(offset >= before, `partition ${record.key.partition} decreases from ${before} to ${offset}`);
  }

  #offset(groupId: string, name: string, partition: number): number {
    const topics = [{ name, topicId: zeroUuid, partitions: [partition] }];
    const now = wallMs(this.queue.nowMs);
    const { response } = this.machine.decide('fetchOffsets', { groupId, topics }, now);
    return Number(response.topics[0]!.partitions[0]!.offset);
  }

  #check(hasStored: boolean): void {
    for (const groupId of this.machine.groupIds()) {
      const consumers = this.machine.consumerGroup(groupId);
      if (consumers !== undefined) {
        checkConsumerGroup(this.machine, consumers);
        continue;
      }
      const group = this.machine.group(groupId)!;
      checkGroup(this.machine, group);
      if (group.state !== 'Empty' && group.state !== 'Stable') continue;
      const replayed = this.#shadow.group(groupId);
      assert(replayed !== undefined, `${groupId} is not in the log`);
      assert.deepEqual(valueOf(replayed), valueOf(group), 'a replay of the log gives a different group');
    }
    if (!hasStored || ++this.#decisions % fullCheckEvery !== 0) return;
    assert.deepEqual(this.machine.snapshot(), this.#shadow.snapshot());
  }

  /** Checks that the leader is among the members that get a new generation, since it must send the assignment. */
  #checkLeader(released: readonly Released[]): void {
    const joined = released.flatMap(({ api, response }) =>
      api === 'join' && response.errorCode === errorCode.NONE ? [response] : [],
    );
    assert(
      joined.length === 0 || joined.some(({ leader, memberId }) => leader === memberId),
      'the leader has joined the new generation',
    );
  }

  #schedule(): void {
    const at = this.machine.nextDeadline();
    if (at === undefined) return;
    const failures = this.#failures;
    this.queue.after(Math.max(at - this.queue.nowMs, 0), () => {
      if (failures === this.#failures) this.#expire();
    });
  }

  #expire(): void {
    if (this.queue.nowMs < this.#stalledUntilMs) return;
    for (;;) {
      const at = this.machine.nextDeadline();
      if (at === undefined || at > this.queue.nowMs) return;
      this.#do('expire', undefined, () => {});
    }
  }

  /** Stalls the event loop. */
  stall(ms: number): void {
    // Ignore a stall during a stall, so that requests keep their order.
    if (this.queue.nowMs < this.#stalledUntilMs) return;
    this.#stalledUntilMs = this.queue.nowMs + ms;
    const failures = this.#failures;
    this.queue.after(ms, () => {
      if (failures !== this.#failures) return;
      this.machine.shiftDeadlines(ms);
      this.#schedule();
    });
  }

  /** Expires old offsets, and deletes groups without members and offsets. */
  sweep(): void {
    this.request('expireOffsets', { groupIds: [...this.machine.groupIds()] }, () => {});
  }

  /** The coordinator fails. A random part of the uncommitted records is lost. */
  fail(): void {
    this.#failures++;
    const waiting = [...this.waiting.values(), ...this.#held.map(({ send }) => send)];
    this.waiting.clear();
    this.#held = [];
    this.#log = this.#log.slice(0, this.prng.between(this.#committed, this.#log.length));
    this.#committed = this.#log.length;
    this.fences.lose(this.#log.length);
    this.machine = this.#replayed();
    this.#shadow = this.#replayed();
    for (const send of waiting) send('lost');
    this.#do('loaded', undefined, () => {});
  }

  #replayed(): GroupMachine {
    const machine = this.#empty();
    for (const { key, value } of this.#log.flat()) machine.apply(readRecord(key, value)!);
    return machine;
  }
}
