// Measures the records of a log from an offset on, at the leader.

import { bytesFrom } from '../../log/read/bytes-behind.ts';
import { markersMax, readDataEnd, rememberedDataEnd } from '../../log/read/data-end.ts';
import { evenlyWrittenAt } from '../../log/read/record-age.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  type DescribeBacklogsRequest,
  type DescribeBacklogsRequestPosition,
  type DescribeBacklogsResponse,
  type DescribeBacklogsResponseBacklog,
  describeBacklogsResponseBacklog as backlog,
} from '../../../common/protocol/generated/describe-backlogs.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { offsetsBetween, withoutOuterGaps } from '../../../common/protocol/history/offset-gaps.ts';

async function backlogAt(
  { replicas, readPath, sparseTimes, clock }: ReaderDependencies,
  { topicId, partition, offset }: DescribeBacklogsRequestPosition,
): Promise<DescribeBacklogsResponseBacklog> {
  const leader = replicas.leaderOf(replicas.visibleTopicById(topicId), partition);
  if ('errorCode' in leader) return backlog({ errorCode: leader.errorCode });
  const { log } = leader.stored;
  const { logStartOffset } = log;
  const { gaps } = leader;
  const { from: next, end } = withoutOuterGaps(gaps, Math.max(offset, logStartOffset), leader.highWatermark);
  if (next >= end) return backlog();
  // An estimate of the time at which the first unread record was written.
  const written = sparseTimes.timeOf(log, next) ?? evenlyWrittenAt(log, next);
  if (written === undefined) return backlog({ errorCode: errorCode.OFFSET_NOT_AVAILABLE });
  const bytes = bytesFrom(log, next) ?? Math.ceil((log.size * (end - next)) / (end - logStartOffset));
  const ageMs = Math.max(0, Math.ceil(clock.wall() - written));
  // Transaction markers at the end are no backlog. Only a short range is read to find them.
  const dataEnd =
    end - next > markersMax
      ? end
      : (rememberedDataEnd(log, next, end) ?? (await readDataEnd(readPath, log, next, end)));
  return backlog({ records: offsetsBetween(gaps, next, dataEnd), bytes, ageMs });
}

function storageError(error: unknown): DescribeBacklogsResponseBacklog {
  if (!(error instanceof DiskError)) throw error;
  return backlog({ errorCode: errorCode.KAFKA_STORAGE_ERROR });
}

export async function describeBacklogs(
  dependencies: ReaderDependencies,
  { positions }: DescribeBacklogsRequest,
): Promise<DescribeBacklogsResponse> {
  return {
    backlogs: await dependencies.groups.inTurns(positions, (position) =>
      backlogAt(dependencies, position).catch(storageError),
    ),
  };
}
