/** Mutants of the cut of a restore point, which the stories must find. */
import type { PlantedBug } from '../../../support/mutation/planted-bug.ts';

const points = 'broker/features/backups/points';
const hasRecords = /the point has the records of its cut/;

export const mutants: readonly PlantedBug[] = [
  {
    name: 'a point begins at the present log start',
    file: `${points}/partition-saver.ts`,
    find: 'log.logStartOffset : cut.startOffset',
    replace: 'log.logStartOffset : log.logStartOffset',
    expects: hasRecords,
    words: ['deletionAfterCut'],
  },
  {
    name: 'a deletion frees the segments that a point needs',
    file: `${points}/cut-notes.ts`,
    find: 'stored.pinCutStart(startOffset);',
    replace: '',
    expects: hasRecords,
    words: ['deletionAfterCut'],
  },
  {
    name: 'a point lacks the leader epochs of deleted records',
    file: `${points}/partition-saver.ts`,
    find: 'offset >= logStartOffset',
    replace: 'true',
    expects: /the point has the leader epochs of its cut/,
    words: ['deletionAfterCut'],
  },
  {
    name: 'a leader gives up a point while the groups are saved',
    file: `${points}/point-survey.ts`,
    find: 'await this.#renewIfDue();',
    replace: '',
    expects: hasRecords,
    words: ['retentionDuringLongPoint'],
  },
  {
    name: 'deleted records stay for a point on a nearly full disk',
    file: 'broker/log/housekeeping.ts',
    find: '!isNearlyFull(this.#store)',
    replace: 'true',
    expects: /a point does not fill a disk/,
    words: ['deletionOnFullDisk'],
  },
  {
    name: 'deleted records stay for a point that has failed',
    file: `${points}/save-jobs.ts`,
    find: 'this.#notes.onRequest();',
    replace: '',
    expects: /the segments go when the point has failed/,
    words: ['deletionDuringFailedPoint'],
  },
  {
    name: 'a point forgets the start of a tiered log at its cut',
    file: `${points}/partition-saver.ts`,
    find: 'cut.startOffset < startOffset',
    replace: 'false',
    expects: /a restore names the records that its point lacks/,
    words: ['deletionOfTieredRecords'],
  },
];
