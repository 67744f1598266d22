/** Bugs that are planted in the replication of partitions to test that the simulation finds them. */
import type { HuntedBug } from '../../env/mutants.contract.ts';
import type { PlantedBug } from '../../env/planted-bug.ts';

const core = 'broker/core/partition';
const host = 'broker/host/replication';

export const mutants: readonly (PlantedBug & HuntedBug)[] = [
  {
    name: 'acks=all waits only for the leader',
    file: 'broker/server/api/produce-append.ts',
    find: 'partition.awaitAck(',
    replace: 'partition.awaitOwnAck(',
  },
  {
    name: 'a follower fetches before its records are on its disk',
    file: `${host}/partition-follower.ts`,
    find: '(acknowledgeableOffset >= log.logEndOffset && !this.#isStartPending)',
    replace: '(acknowledgeableOffset >= 0 || log.closed)',
  },
  {
    name: 'the fetch offset of a follower with a diverged log counts as replicated',
    seed: 46,
    file: `${host}/partition-leader.ts`,
    find: '|| positionProblem(this, position) !== undefined',
    replace: '',
  },
  {
    name: 'a follower keeps the records that its leader does not have',
    file: `${host}/reader-position.ts`,
    find: 'if (end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset) return end;',
    replace: 'if (end.epoch < 0) return end;',
  },
  {
    name: 'the high watermark does not wait for a replica that is only proposed for the ISR',
    file: `${core}/isr.ts`,
    find: '|| this.#proposed?.includes(id) === true',
    replace: '',
  },
  {
    name: 'the high watermark advances although the ISR is smaller than min.insync.replicas',
    file: `${host}/partition-leader.ts`,
    find: 'if (this.isUnderMinIsr()) return;',
    replace: '',
  },
  {
    name: 'a follower joins the ISR without the records of earlier leaders',
    file: `${host}/partition-leader.ts`,
    find: 'Math.max(this.highWatermark, this.#epochStart)',
    replace: 'this.highWatermark',
  },
  {
    name: 'a restarted leader continues its old leader epoch',
    seed: 54,
    file: `${host}/replica-manager.ts`,
    find: 'peers?.isRegistered() === false || ',
    replace: '',
  },
  {
    name: 'consumers read records that are not committed',
    seed: 22,
    file: `${host}/delayed-fetch.ts`,
    find: 'partition.lastStableOffset : partition.highWatermark',
    replace: 'partition.lastStableOffset : partition.stored.log.writtenOffset',
  },
  {
    name: 'a new leader tells its old high watermark as the end of the partition',
    file: `${host}/partition-leader.ts`,
    find: 'return this.#followers.length === 0 || this.highWatermark >= this.#epochStart;',
    replace: 'return true;',
  },
  {
    name: 'a follower still copies from a leader that was replaced',
    seed: 449,
    file: `${host}/partition-follower.ts`,
    find: 'if (this.#hasEnded || !this.canFetch)',
    replace: 'if (!this.canFetch)',
  },
];
