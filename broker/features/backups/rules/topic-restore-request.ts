// RestoreTopic: an administrator begins or cancels the restore of one topic, or asks for its state. The request only writes a note.
// `broker/features/backups/topic-restore/restore-driver.ts` does the work, so the restore goes on without its client.
//
// The *order* is the user's choice: the saved topic (`source`), the point, and the settings. `name` is that of the new topic.

import type { WallMs } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import {
  type RestoreTopicRequest,
  type RestoreTopicResponse,
  restoreTopicResponse,
} from '../../../../common/protocol/generated/restore-topic.ts';
import { maxLevelOf, ownApisVersion, undeleteVersion } from '../../../core/metadata/features.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { isInternalTopic, topicNameProblem } from '../../../core/metadata/topic-name.ts';
import {
  forgottenRestoreRecords,
  isRunning,
  restoredOffsetsOf,
  type RestoredOffsets,
  type TopicRestore,
  topicRestoreOf,
  type TopicRestoreOrder,
  topicRestoreRecord,
} from '../../../core/metadata/feature-records/topic-restores.ts';
import { apiError, type ApiError } from '../../../core/controller/api-error.ts';
import type { ControllerView } from '../../../core/controller/controller-view.ts';
import { supportProblem } from '../../../core/controller/feature-update.ts';
import { FreeNames } from '../../../core/controller/topics/free-names.ts';
import { failureRecords } from './topic-restore-steps.ts';

export interface RestoreTopicCommand extends RestoreTopicRequest {
  /** Ids of the nodes that may become the active controller. */
  readonly voterIds: readonly number[];
}

type RestoreDecision = Decision<MetadataRecord, RestoreTopicResponse>;

/** The order is a part of one string in a metadata record. */
const orderLengthMax = 8_000;

/** The level of `caudal.api.version` that has FillPartitions. */
const fillLevel = 3;

const refusal = (error: ApiError): RestoreDecision => ({
  records: [],
  response: restoreTopicResponse(error),
});

const responseOf = (restore: TopicRestore, partitions: RestoredOffsets[] = []): RestoreTopicResponse => {
  const { id, phase, problem, restoredOffsets, plan } = restore;
  return restoreTopicResponse({ ...plan, restoreId: id, phase, problem, restoredOffsets, partitions });
};

export function decideTopicRestore(
  view: ControllerView,
  command: RestoreTopicCommand,
  now: WallMs,
): RestoreDecision {
  const { image } = view;
  const { action, name } = command;
  const known = topicRestoreOf(image, name);
  const described = (): RestoreDecision => ({
    records: [],
    response:
      known === undefined ? restoreTopicResponse({}) : responseOf(known, restoredOffsetsOf(image, name)),
  });
  if (action === 'describe') return described();
  if (action === 'cancel') {
    if (known === undefined || !isRunning(known)) return described();
    const cancelled = { ...known, phase: 'failed', problem: 'it was cancelled', changedAtMs: now } as const;
    return { records: failureRecords(image, cancelled), response: responseOf(cancelled) };
  }
  if (action !== 'begin') return refusal(apiError('INVALID_REQUEST', 'The action is not known.'));
  const order = orderOf(command);
  // The user has run the command again, or the client repeats a request whose response was lost. `lastRestoreId` is the restore that
  // the client saw before it asked. So a later one with the same order counts as its own, even if that has ended.
  const isRepeated =
    known !== undefined &&
    JSON.stringify(known.order) === JSON.stringify(order) &&
    (isRunning(known) || known.id > command.lastRestoreId);
  if (isRepeated) return described();
  const error = orderError(view, command);
  if (error !== undefined) return refusal(error);
  const restore: TopicRestore = {
    name,
    id: view.nextOffset,
    order,
    phase: 'planning',
    restoredOffsets: 0,
    problem: '',
    changedAtMs: now,
  };
  const records = [...forgottenRestoreRecords(image, name), topicRestoreRecord(restore)];
  return { records, response: responseOf(restore) };
}

const orderOf = (request: RestoreTopicRequest): TopicRestoreOrder => ({
  source: request.source,
  sourceTopicId: request.sourceTopicId,
  point: request.point,
  allowsMissing: request.allowsMissing,
  configs: request.configs.map(({ name, value }) => ({ name, value })),
});

function orderError(view: ControllerView, command: RestoreTopicCommand): ApiError | undefined {
  const { image, configs } = view;
  const { name, source, voterIds } = command;
  if (configs.brokerConfig(image).caudalRemoteUrl === '')
    return apiError('INVALID_REQUEST', 'A restore needs a bucket: set caudal.remote.url.');
  const originProblem = topicNameProblem(source);
  if (originProblem !== undefined) return apiError('INVALID_TOPIC_EXCEPTION', originProblem);
  if (isInternalTopic(source) || isInternalTopic(name))
    return apiError('INVALID_REQUEST', 'Internal topics come back only with the whole cluster.');
  if (JSON.stringify(orderOf(command)).length > orderLengthMax)
    return apiError('INVALID_REQUEST', `The settings have more than ${orderLengthMax} characters.`);
  // An older broker would never fill its partitions, and it would offer the hidden topic for an undelete.
  const older = [...image.brokers.values()].find(
    ({ features }) => maxLevelOf(features, ownApisVersion) < fillLevel,
  );
  if (older !== undefined)
    return apiError('POLICY_VIOLATION', `Broker ${older.id} cannot restore topics. Upgrade all nodes first.`);
  // Hidden topics came with this feature.
  const unsupported = supportProblem(image, { feature: undeleteVersion, maxVersionLevel: 1 }, voterIds);
  if (unsupported !== undefined)
    return apiError('POLICY_VIOLATION', `A restore needs ${undeleteVersion} on all nodes. ${unsupported}`);
  return new FreeNames(view).errorOf(name);
}
