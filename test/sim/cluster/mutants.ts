/** Bugs that are planted in the brokers of a cluster to test that the simulation finds them. */
import type { HuntedBug } from '../../env/mutants.contract.ts';
import type { PlantedBug } from '../../env/planted-bug.ts';

export const mutants: readonly (PlantedBug & HuntedBug)[] = [
  {
    name: 'a leader acknowledges records before its followers have them',
    file: 'broker/server/api/produce-append.ts',
    find: 'partition.awaitAck(',
    replace: 'partition.awaitOwnAck(',
  },
  {
    name: 'a follower truncates its log to its high watermark',
    seed: 26,
    file: 'broker/host/replication/replica.ts',
    find: 'this.#follower = new PartitionFollower(this, image, context);',
    replace:
      'this.#follower = new PartitionFollower(this, image, context); void this.rewrite(() => context.store.truncator.truncate(this.stored, this.highWatermark)).catch(() => undefined);',
  },
  {
    name: 'the controller elects a leader outside the ISR',
    words: ['kill', 'kill all'],
    file: 'broker/core/controller/partition-change.ts',
    find: 'if (!facts.config.uncleanLeaderElectionEnable) return { ...partition, leader: noLeader };',
    replace: '',
  },
  {
    name: 'a restarted leader continues its old leader epoch',
    file: 'broker/core/controller/broker-registration.ts',
    find: 'if (!isSameProcess) {',
    replace: 'if (isSameProcess) {',
  },
  {
    name: 'a coordinator answers before the committed offsets are replicated',
    file: 'broker/host/coordinator/held-answers.ts',
    find: 'partition.awaitAck(end, held, 0);',
    replace: 'held.onAcknowledged(0);',
  },
  {
    name: 'a follower joins the ISR before it has the committed records',
    seed: 15,
    file: 'broker/core/partition/isr.ts',
    find: 'one.replicatedOffset >= neededOffset && ',
    replace: '',
  },
  {
    name: 'consumers read records that are not committed',
    file: 'broker/host/replication/delayed-fetch.ts',
    find: 'partition.lastStableOffset : partition.highWatermark',
    replace: 'partition.lastStableOffset : partition.stored.log.writtenOffset',
  },
];
