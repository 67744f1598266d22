/** Bugs that are planted in the offset gap. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';
import { loseLeader, offsetGaps } from './setup.ts';

const expects = /a reader with its own position skips offset/;

export const gapBugs: readonly PlantedBug[] = [
  {
    name: 'an unclean election leaves no offset gap',
    file: 'broker/core/controller/partition-change.ts',
    find: 'isUnclean && facts.getsGap === true',
    replace: 'false',
    expects,
    words: [offsetGaps, loseLeader],
  },
  {
    name: 'the restore of a cluster leaves no offset gap',
    file: 'broker/features/backups/rules/restored-metadata.ts',
    find: 'gap ? withDueGap(gaps, gap) : gaps',
    replace: 'gaps',
    expects,
    words: [offsetGaps, 'restore the newest point'],
  },
  {
    name: 'a failover leaves no offset gap',
    file: 'broker/features/mirror/rules/controller/mirror-phases.ts',
    find: '...changing.flatMap((topic) => gapRecords(order, topic)),',
    replace: '',
    expects,
    words: [offsetGaps, 'mirror', 'cut link to the source', 'stop the mirror'],
  },
];
