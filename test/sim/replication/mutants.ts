/** Bugs that are planted in the replication of partitions to test that the simulation finds them. */
import type { PlantedBug } from '../../support/hunt/planted-bug.ts';

const core = 'broker/core/partition';
const host = 'broker/host/replication';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'acks=all waits only for the leader',
    file: 'broker/server/api/produce/produce-append.ts',
    find: 'partition.awaitAck(',
    replace: 'partition.awaitOwnAck(',
    expects: /is acknowledged, but broker \d+ in the ISR does not have it/,
  },
  {
    name: 'a follower fetches before its records are on its disk',
    file: `${host}/follower/partition-follower.ts`,
    find: '(acknowledgeableOffset >= log.logEndOffset && !this.#isStartPending)',
    replace: '(acknowledgeableOffset >= 0 || log.closed)',
    expects:
      /is acknowledged, but broker \d+ in the ISR does not have it|is in the ISR or ELR of partition \d+ and lacks committed records/,
  },
  {
    name: 'the fetch offset of a follower with a diverged log counts as replicated',
    file: `${host}/partition-leader.ts`,
    find: '|| positionProblem(this, position) !== undefined',
    replace: '',
    expects: /a member of the ISR has the committed records/,
    words: ['divergedFollower'],
  },
  {
    name: 'a follower keeps the records that its leader does not have',
    file: `${host}/read/reader-position.ts`,
    find: 'if (end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset) return end;',
    replace: 'if (end.epoch < 0) return end;',
    expects: /a member of the ISR has the committed records/,
    words: ['divergedFollower'],
  },
  {
    name: 'the high watermark does not wait for a replica that is only proposed for the ISR',
    file: `${core}/isr.ts`,
    find: '|| this.#proposed?.includes(id) === true',
    replace: '',
    expects:
      /is acknowledged, but broker \d+ in the ISR does not have it|is in the ISR or ELR of partition \d+ and lacks committed records/,
    seed: 8,
  },
  {
    name: 'the high watermark advances although the ISR is smaller than min.insync.replicas',
    file: `${host}/partition-leader.ts`,
    find: 'if (this.isUnderMinIsr()) return;',
    replace: '',
    expects: /is in the ISR or ELR of partition \d+ and lacks committed records/,
    seed: 5,
  },
  {
    name: 'a follower joins the ISR without the records of earlier leaders',
    file: `${host}/partition-leader.ts`,
    find: 'Math.max(this.highWatermark, this.#epochStart)',
    replace: 'this.highWatermark',
    expects: /is in the ISR or ELR of partition \d+ and lacks committed records/,
    seed: 5,
  },
  {
    name: 'a restarted leader continues its old leader epoch',
    file: `${host}/replica-roles.ts`,
    find: 'peers?.isRegistered() === false || ',
    replace: '',
    expects: /two processes lead/,
  },
  {
    name: 'consumers read records that are not committed',
    file: `${host}/read/delayed-fetch.ts`,
    find: 'partition.lastStableOffset : partition.highWatermark',
    replace: 'partition.lastStableOffset : partition.stored.log.writtenOffset',
    expects: /a reader gets offset .* records are committed/,
  },
  {
    name: 'a new leader tells its old high watermark as the end of the partition',
    file: `${host}/partition-leader.ts`,
    find: 'return this.#followers.length === 0 || this.highWatermark >= this.#epochStart;',
    replace: 'return true;',
    expects: /kind: 'high-watermark-regression'/,
    seed: 5,
  },
  {
    name: 'a follower still copies from a leader that was replaced',
    file: `${host}/follower/partition-follower.ts`,
    find: 'if (this.#hasEnded || !this.canFetch)',
    replace: 'if (!this.canFetch)',
    expects: /a leader copies nothing from the leader before it/,
    words: ['lateResponse'],
  },
];
