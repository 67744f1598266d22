// A restore point stays one cut, whatever happens between the cut and the restore.

import { scenario } from '../tiered-fixture.ts';
import * as stories from './stories.ts';

for (const [title, story] of [
  ['a point has the records that DeleteRecords removes after its cut', stories.deletionAfterCut],
  ['a slow point has the records that retention removes after its cut', stories.retentionDuringLongPoint],
  ['compaction keeps the tombstones of deleted records for a point', stories.compactionBelowStart],
  ['a nearly full disk frees deleted records, and the controller cuts again', stories.deletionOnFullDisk],
  ['deleted records leave the disk a minute after their point has failed', stories.deletionDuringFailedPoint],
  ['a restore names the tiered records that were deleted after the cut', stories.deletionOfTieredRecords],
  [
    'the list of points counts a tiered log that was emptied after the cut',
    stories.deletionOfAllTieredRecords,
  ],
  ['newer objects add no first transaction to a restored cluster', stories.clusterAfterFirstTransaction],
  [
    'the restore of a deleted topic warns if newer objects add a transaction',
    stories.topicAfterFirstTransaction,
  ],
  ['the controller repeats a cut after an error response, and names that error', stories.errorDuringCut],
  ['a restore to a time within a cut has no record from after that time', stories.recordDuringCut],
  [
    'a former controller deletes no point that its successor has written again',
    stories.replacedDuringErasure,
  ],
] as const)
  scenario(title, story, stories.prepare);

scenario(
  'points that follow each other free the segments of earlier cuts',
  stories.deletionsDuringTwoPoints,
  (fixture) => {
    stories.prepare(fixture);
    fixture.cluster.settings.push('log.retention.check.interval.ms=300000');
  },
);
