// A restore point stays one cut, whatever happens between the cut and the restore.

import { scenario } from '../tiered-fixture.ts';
import * as stories from './stories.ts';

for (const [title, story] of [
  ['a point has the records that DeleteRecords removes after its cut', stories.deletionAfterCut],
  ['a slow point has the records that retention removes after its cut', stories.retentionDuringLongPoint],
  ['a nearly full disk frees deleted records, and the controller cuts again', stories.deletionOnFullDisk],
  ['deleted records leave the disk a minute after their point has failed', stories.deletionDuringFailedPoint],
  ['a restore names the tiered records that were deleted after the cut', stories.deletionOfTieredRecords],
] as const)
  scenario(title, story);
