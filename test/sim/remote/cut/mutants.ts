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
  {
    name: 'an object does not say that it has transactions',
    file: 'broker/features/tiering/upload/object-uploads.ts',
    find: 'draft.parts.some(hasTransactionalBatch)',
    replace: 'false',
    expects: /a restore has no part of a transaction/,
    words: ['clusterAfterFirstTransaction'],
  },
  {
    name: 'the restore of a topic overlooks newer transactions',
    file: 'broker/features/backups/topic-restore/topic-plan.ts',
    find: 'mayBeTorn = true;',
    replace: ';',
    expects: /the restore warns of newer transactions/,
    words: ['topicAfterFirstTransaction'],
  },
  {
    name: 'an error response ends the attempts of a cut',
    file: `${points}/point-cut.ts`,
    find: 'answer.errorCode !== errorCode.NONE',
    replace: 'false',
    expects: /the controller repeats a cut after an error/,
    words: ['errorDuringCut'],
  },
  {
    name: 'a point has the time of its first note',
    file: `${points}/point-cut.ts`,
    find: 'timeMs: nextTime(),',
    replace: 'timeMs: nextTime() - Math.floor(ports.clock.monotonic() - beganAt),',
    expects: /a restore to a time has no later record/,
    words: ['recordDuringCut'],
  },
  {
    name: 'a former controller deletes the key of its unanswered put',
    file: `${points}/point-eraser.ts`,
    find: 'await catchUp();',
    replace: '',
    expects: /a former controller deletes no point of its successor/,
    words: ['replacedDuringErasure'],
  },
];
