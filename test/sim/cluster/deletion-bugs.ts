/** Bugs that let confirmed deletions return, or that keep them from ending. The stories of `deletion-stories.ts` find them. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

const leader = 'broker/host/replication/partition-leader.ts';
const isr = 'broker/core/partition/isr.ts';

export const deletionBugs: readonly PlantedBug[] = [
  {
    name: 'the start offset is committed although the ISR is smaller than min.insync.replicas',
    file: leader,
    find: 'if (this.isUnderMinIsr()) return; this.#commitStart();',
    replace: 'this.#commitStart(); if (this.isUnderMinIsr()) return;',
    expects: /the first attempt is not confirmed/,
    words: ['deletionBelowMinimum'],
  },
  {
    name: 'a follower does not report a start that it has moved by itself',
    file: 'broker/host/replication/follower/partition-follower.ts',
    find: '|| stored.log.logStartOffset > this.#reportedStart',
    replace: '',
    expects: /the leader learns the start of its follower/,
    words: ['followerDeletesFirst'],
  },
  {
    name: 'a repair drops a deleted batch, and the log start stays',
    file: 'broker/log/repair/segment-rewrite.ts',
    find: 'if (lacksDeletion()) await followStart(deletedEnd);',
    replace: 'if (lacksDeletion()) { offset = deletedEnd; break; }',
    expects: /a consumer skips a record without an error/,
    words: ['damageThatFollowerDeleted'],
  },
  {
    name: 'a busy follower misses the start of its leader',
    file: 'broker/host/replication/follower/partition-follower.ts',
    find: "if (this.#state === 'ended') return 'same';",
    replace: "if (!this.canFetch) return 'same';",
    expects: /the follower learns the start of its leader/,
    words: ['followerDeletesFirst'],
  },
  {
    name: 'a deletion waits on when the ISR becomes too small',
    file: 'broker/host/replication/leader-acks.ts',
    find: "this.#starts.refuse(-1, 'too-few-replicas');",
    replace: '',
    expects: /a waiting deletion is not confirmed/,
    words: ['shrinkDuringDeletion'],
  },
  {
    name: 'a follower joins the ISR without the committed start offset',
    file: leader,
    find: 'Math.max(this.#committedStart, this.#inheritedStart)',
    replace: 'this.#inheritedStart',
    expects: /deleted records do not return/,
    words: ['joinAfterDeletion'],
  },
  {
    name: 'a follower joins the ISR without the start offset of earlier leaders',
    file: leader,
    find: 'Math.max(this.#committedStart, this.#inheritedStart)',
    replace: 'this.#committedStart',
    expects: /deleted records do not return/,
    words: ['joinOfNewLeader'],
  },
  {
    name: 'a deletion does not wait for a replica that is only proposed for the ISR',
    file: isr,
    find: 'isAwaited || this.mayContain(id)',
    replace: 'isAwaited || this.committed.includes(id)',
    expects: /a deletion waits for a proposed member of the ISR/,
    words: ['deletionDuringProposal'],
  },
  {
    name: 'the committed start offset passes a follower that is about to join',
    file: isr,
    find: 'isAwaited || this.mayContain(id)',
    replace: 'this.mayContain(id)',
    expects: /a follower joins although the start offset moves/,
    words: ['joinUnderMovingStart'],
  },
  {
    name: 'a follower reports a start offset of an earlier leader epoch before it is durable',
    file: 'broker/host/replication/follower/followed-start.ts',
    find: '|| this.#replica.stored.pendingStart !== undefined',
    replace: '',
    expects: /a deletion waits for the disk of each follower/,
    words: ['startAcrossEpochs'],
  },
  {
    name: 'a new leader deletes only up to its old high watermark',
    file: 'broker/server/api/logs/delete-records.ts',
    find: '!knowsHighWatermark && (',
    replace: 'false && (',
    expects: /the client must retry/,
    words: ['deletionAtUnsureLeader'],
  },
];
