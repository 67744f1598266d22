/** Bugs that are planted in brokers to test that the simulation of whole clusters finds them. */
import type { PlantedBug } from '../../support/hunt/planted-bug.ts';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'producers are answered before their records are durable',
    file: 'broker/host/replication/partition-leader.ts',
    find: 'if (offset <= this.highWatermark)',
    replace: '',
    expects: /kind: '(?:lost-write|inconsistent-offset)'/,
  },
  {
    name: 'consumers read beyond the high watermark',
    file: 'broker/host/replication/read/delayed-fetch.ts',
    find: 'partition.lastStableOffset : partition.highWatermark',
    replace: 'partition.lastStableOffset : partition.stored.log.logEndOffset',
    expects: /kind: 'inconsistent-offset'/,
    seed: 38,
  },
  {
    name: 'a retried batch is stored twice',
    file: 'broker/host/replication/append/append-path.ts',
    find: "case 'fresh':",
    replace: "case 'fresh': case 'duplicate':",
    expects: /kind: 'duplicate'/,
    seed: 7,
  },
];
