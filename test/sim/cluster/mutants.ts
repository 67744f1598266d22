/** Bugs that are planted in the brokers of a cluster to test that the simulation finds them. */
import type { PlantedBug } from '../../support/hunt/planted-bug.ts';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'a leader acknowledges records before its followers have them',
    file: 'broker/server/api/produce/produce-append.ts',
    find: 'partition.awaitAck(',
    replace: 'partition.awaitOwnAck(',
    expects: /is acknowledged before it is committed/,
  },
  {
    name: 'a follower truncates its log to its high watermark',
    file: 'broker/host/replication/replica.ts',
    find: 'this.#follower = new PartitionFollower(this, image, context);',
    replace:
      'this.#follower = new PartitionFollower(this, image, context); void this.rewrite(() => context.store.truncator.truncate(this.stored, this.highWatermark)).catch(() => undefined);',
    expects: /is in the ISR of \S+, and lacks committed records/,
    words: ['lateHighWatermark'],
  },
  {
    name: 'the controller elects a leader outside the ISR',
    file: 'broker/core/controller/partition-change.ts',
    find: 'if (!facts.config.uncleanLeaderElectionEnable) return { ...partition, leader: noLeader };',
    replace: '',
    expects: /a replica without the committed records does not lead/,
    words: ['outdatedSurvivor'],
  },
  {
    name: 'a restarted leader continues its old leader epoch',
    file: 'broker/core/controller/brokers/broker-registration.ts',
    find: 'if (!isSameProcess) {',
    replace: 'if (isSameProcess) {',
    expects: /two processes lead/,
    words: ['restartOfAll'],
  },
  {
    name: 'a coordinator answers before the committed offsets are replicated',
    file: 'broker/host/coordinator/held-answers.ts',
    find: 'partition.awaitAck(end, held, 0);',
    replace: 'held.onAcknowledged(0);',
    expects: /a commit waits for all members of the ISR/,
    words: ['commitWithoutFollower'],
  },
  {
    name: 'a follower joins the ISR before it has the committed records',
    file: 'broker/core/partition/isr.ts',
    find: 'one.replicatedOffset >= neededOffset && ',
    replace: '',
    expects: /is in the ISR of \S+, and lacks committed records/,
    seed: 15,
  },
  {
    name: 'consumers read records that are not committed',
    file: 'broker/host/replication/read/delayed-fetch.ts',
    find: 'partition.lastStableOffset : partition.highWatermark',
    replace: 'partition.lastStableOffset : partition.stored.log.writtenOffset',
    expects: /is read before it is committed/,
  },
  {
    name: 'compaction removes a tombstone that another replica lacks',
    file: 'broker/log/cleaner/batch-retention.ts',
    find: '|| offset >= tombstonesBelow',
    replace: '',
    expects: /the replicas of \S+ serve different records/,
    words: ['compacted'],
  },
  {
    name: 'compaction removes a marker that another replica lacks',
    file: 'broker/log/cleaner/segment-copy.ts',
    find: '|| !this.#rules.removesMarkers',
    replace: '',
    expects: /all transactions end on all replicas/,
    words: ['compacted'],
  },
];
