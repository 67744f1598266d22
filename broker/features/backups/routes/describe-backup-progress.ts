// DescribeBackupProgress (key 1072), version 0. Returns the progress of the restore point and of the topic restores that this node drives.

import type { BackupProgress } from '../../../../common/admin-api/backup-progress.ts';
import {
  describeBackupProgressApi,
  describeBackupProgressResponse,
} from '../../../../common/protocol/generated/describe-backup-progress.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const describeBackupProgressRoute = (progress: () => readonly BackupProgress[]): AnyRoute =>
  route(describeBackupProgressApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: () =>
      describeBackupProgressResponse({
        works: progress().map((one) => ({ perSecond: 0, remainingMs: 0, ...one })),
      }),
    failure: (_, errorCode) => describeBackupProgressResponse({ errorCode }),
  });
