/** Bugs of the order barrier that are planted to test that the simulation finds them. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'a sample releases all records, also those of producers that noticed the change later',
    file: 'broker/features/protection/rules/held-records.ts',
    find: '{ offset: highWatermark,',
    replace: '{ offset: Infinity,',
    expects: /a record behind a later write of a stale producer is withheld/,
  },
  {
    name: 'followers withhold nothing',
    file: 'broker/host/replication/read/target-reads.ts',
    find: 'partition.fetches.withheldFrom',
    replace: "'isr' in partition ? partition.fetches.withheldFrom : Infinity",
    expects: /a group reads the records of a key out of order/,
    words: ['fold'],
  },
  {
    name: 'a broker that restarts forgets the barrier',
    file: 'broker/features/protection/part.ts',
    find: 'topicNames(replicas), false',
    replace: '[], false',
    expects: /a group reads the records of a key out of order/,
    words: ['fold'],
  },
  {
    name: 'a coordinator that is away has no groups',
    file: 'broker/features/protection/topic-barrier.ts',
    find: "return 'coordinator-away';",
    replace: 'return [];',
    expects: /a group reads the records of a key out of order/,
    words: ['growth'],
    seed: 6,
  },
  {
    name: 'the barrier of a fold ends before the groups have read the closed partitions',
    file: 'broker/features/protection/rules/barrier-round.ts',
    find: 'if (isReadUpTo(range, end))',
    replace: 'if (end >= 0)',
    expects: /a group reads the records of a key out of order/,
    words: ['fold'],
  },
];
