// Checks that resets fence the members of a group. A commit with a member id, generation or epoch from before the reset must be
// rejected. A member may join again, in a consumer group even with the same id, but then has a higher generation or epoch. A reset
// that is lost in a failure of the coordinator has fenced no member.

import assert from 'node:assert/strict';
import type { GroupMachine } from '../../../broker/core/group/group-machine.ts';
import type { CommitCommand } from '../../../broker/core/group/offsets/offset-commit.ts';
import type { StoredRecord } from '../../../broker/core/group/group-records.ts';

interface Moment {
  readonly nowMs: number;
  /** Number of times that the group was deleted before. */
  readonly life: number;
  /** Position of the next batch in the log. */
  readonly end: number;
}

interface Fence extends Moment {
  readonly memberIds: ReadonlySet<string>;
  /** Generation or group epoch at the reset. */
  readonly generation: number;
}

/** Minimum time after a reset during which commits without an epoch are rejected. */
const guardMs = 8_000;

export class Fences {
  #fences: Fence[] = [];
  #guardedLife = -1;
  #guardedUntilMs = 0;

  /** True while the last reset still blocks commits from clients that are not members. */
  isGuarded(nowMs: number, life: number): boolean {
    return life === this.#guardedLife && nowMs < this.#guardedUntilMs;
  }

  /** Call it before the reset is applied. */
  raise(machine: GroupMachine, groupId: string, moment: Moment): void {
    const consumers = machine.consumerGroup(groupId);
    const group = consumers ?? machine.group(groupId);
    const memberIds = new Set([...(group?.members.entries() ?? [])].map(([memberId]) => memberId));
    const generation = consumers?.epoch ?? machine.group(groupId)?.generation ?? 0;
    this.#fences.push({ ...moment, memberIds, generation });
    if (memberIds.size === 0) return;
    this.#guardedLife = moment.life;
    this.#guardedUntilMs = moment.nowMs + guardMs;
  }

  checkCommit({ memberId, generation }: CommitCommand, stored: readonly StoredRecord[], life: number): void {
    if (stored.length === 0) return;
    for (const fence of this.#fences) {
      const isFenced = fence.life === life && fence.memberIds.has(memberId) && generation <= fence.generation;
      assert(!isFenced, `${memberId} commits although a reset has fenced it`);
    }
  }

  /** Call it after a failure of the coordinator, with the new end of the log. */
  lose(end: number): void {
    this.#guardedLife = -1;
    this.#fences = this.#fences.filter((fence) => fence.end < end);
  }
}
