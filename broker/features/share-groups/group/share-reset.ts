// Resets the start offsets of a share group for the admin API. Partition leaders cannot fence the members of a share group, so
// the group must be empty.
//
// Each partition is reset on its own, so a reset can fail halfway. The id of the reset is stored only when all have succeeded. A
// retry with the same id therefore repeats a partial reset, and skips a complete one.

import {
  ControlRefusal,
  type ResetAnswer,
  type ResetRequest,
} from '../../../../common/admin-api/group-control.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import { partitionsOf } from '../../../core/group/consumer/partitions.ts';
import type { ShareGroup } from '../rules/group/share-group.ts';
import { listedCount } from '../../../core/metadata/feature-records/fold.ts';
import { sharedTopics } from '../../../host/coordinator/committed-topics.ts';
import { offsetIn, resetTargets, type TargetDependencies } from '../../../host/coordinator/reset-targets.ts';
import { startOffsetsOf, type SummaryDependencies } from './start-offsets.ts';
import { type StateWorker, resetErrorCode } from './state-worker.ts';
import { indexesOf } from '../rules/group/work-report.ts';

export interface ShareResetDependencies extends TargetDependencies, SummaryDependencies {
  readonly stateWorker: Pick<StateWorker, 'reset'>;
}

const alreadyDone: ResetAnswer = { dryRun: false, alreadyDone: true, fencedMembers: 0, offsets: [] };

function refusalOf(groupId: string, code: number): ControlRefusal {
  if (code === errorCode.NON_EMPTY_GROUP) {
    const detail = `Share group ${groupId} has members. Stop them: only an empty share group can be reset.`;
    return new ControlRefusal('has-members', detail, errorName(code));
  }
  return new ControlRefusal(
    'unavailable',
    'A coordinator of the group is not available. Retry later.',
    errorName(code),
  );
}

export async function resetShareGroup(
  dependencies: ShareResetDependencies,
  group: ShareGroup,
  request: ResetRequest,
): Promise<ResetAnswer | ControlRefusal> {
  const { stateWorker, replicas } = dependencies;
  const { groupId } = group;
  const { dryRun, id } = request;
  if (!dryRun && id !== undefined && id === group.topics.lastResetId) {
    // The id in memory may not be committed yet. So the response goes through the worker, which waits for that commit.
    const { kind } = await stateWorker.reset(groupId, [], { resetId: id });
    return kind === 'repeated' ? alreadyDone : refusalOf(groupId, errorCode.COORDINATOR_NOT_AVAILABLE);
  }
  if (!dryRun && group.members.size > 0) return refusalOf(groupId, errorCode.NON_EMPTY_GROUP);
  // A request that names no topics resets those for which the group has state.
  const read = sharedTopics(replicas, group).map(({ topic }) => topic.name);
  const found = await resetTargets(request, read.sort(), dependencies);
  if (found instanceof ControlRefusal) return found;
  // `listedCount` leaves out the partitions that a fold (a reduction of the partition count) has hidden from clients. They are
  // not reset. Neither is a partition whose log this broker has closed meanwhile.
  const targets = found
    .filter(({ topic, partition, log }) => partition < listedCount(topic.image) && !log.isClosed())
    .map((target) => ({ ...target, startOffset: offsetIn(target) }));
  // `offsetIn` has limited each requested offset to the range of its log. The response shows a changed request as `asked`.
  const wanted = Array.from(
    Map.groupBy(targets, ({ topic }) => topic.id),
    ([topicId, partitions]) => ({ topicId, partitions }),
  );
  const before = await startOffsetsOf(dependencies, groupId, partitionsOf(wanted.map(indexesOf)));
  if (before === undefined) return refusalOf(groupId, errorCode.COORDINATOR_NOT_AVAILABLE);
  const offsets = targets.map(({ topic, partition, startOffset: to, wanted: asked }) => {
    const from = before.get(topic.id)!.get(partition)!;
    return {
      topic: topic.name,
      partition,
      from: from < 0 ? undefined : from,
      to,
      asked: typeof asked === 'number' && asked !== to ? asked : undefined,
    };
  });
  if (dryRun) return { dryRun, fencedMembers: 0, offsets };
  const outcome = await stateWorker.reset(groupId, wanted, { resetId: id });
  if (outcome.kind === 'repeated') return alreadyDone;
  const code = resetErrorCode(outcome);
  return code === errorCode.NONE ? { dryRun, fencedMembers: 0, offsets } : refusalOf(groupId, code);
}
