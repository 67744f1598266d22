// The seam between the controller and the features: their commands, and the rules that they add to the commands of the core. No other
// file of the controller imports a feature.
//
// The rules are not parts of a broker, because a controller decides before its node has parts. They hold also for a feature that is off on this node.

import type { AlterMirrorResponse } from '../../../common/protocol/generated/alter-mirror.ts';
import type {
  ReserveSchemaIdsRequest,
  ReserveSchemaIdsResponse,
} from '../../../common/protocol/generated/reserve-schema-ids.ts';
import type { RestoreTopicResponse } from '../../../common/protocol/generated/restore-topic.ts';
import type {
  TakeRestorePointRequest,
  TakeRestorePointResponse,
} from '../../../common/protocol/generated/take-restore-point.ts';
import { decideRemovalEnd, type Removal } from '../metadata/feature-records/removals.ts';
import type { SyncProblem } from '../../features/mirror/rules/sync/source-topic.ts';
import type { ApiError } from './api-error.ts';
import type { FeatureRules } from './controller-view.ts';
import {
  decideFold,
  decideFoldStep,
  type FoldCommand,
  type FoldStepCommand,
  reopeningRecords,
} from '../../features/folds/rules/partition-fold.ts';
import { emptyingRecords, hasNothingToLose } from '../../features/folds/rules/hidden-elections.ts';
import {
  decidePointNote,
  decidePointRequest,
  type PointNoteCommand,
} from '../../features/bucket/rules/restore-notes.ts';
import {
  decideIdReservation,
  registryNoteRecords,
  registryRefusal,
  schemasConfigError,
  schemasCreationError,
} from '../../features/registry/rules/controller/schemas-topic-rules.ts';
import {
  decideTopicRestore,
  type RestoreTopicCommand,
} from '../../features/backups/rules/topic-restore-request.ts';
import {
  decideTopicRestoreStep,
  type TopicRestoreStepCommand,
} from '../../features/backups/rules/topic-restore-steps.ts';
import { type CommandHandlers, decideLate, type LateCommand } from './command-handlers.ts';
import {
  mirroredConfigError,
  mirroredDeletionError,
  mirroredPartitionsError,
  releaseRecords,
} from '../../features/mirror/rules/controller/mirrored-topic-rules.ts';
import { startOrderBarrier } from '../../features/protection/rules/order-barrier-start.ts';
import { subscriptionError, subscriptionLimit } from '../../features/telemetry/rules/subscription-changes.ts';
import {
  formerlyTieredRecords,
  tieredCompactionError,
} from '../../features/tiering/rules/tiered-compaction.ts';

export type FeatureCommands = {
  foldPartitions: { command: FoldCommand; response: ApiError };
  stepFold: { command: FoldStepCommand; response: void };
  endRemovals: { command: readonly Removal[]; response: void };
  takeRestorePoint: { command: TakeRestorePointRequest; response: TakeRestorePointResponse };
  noteRestorePoint: { command: PointNoteCommand; response: boolean };
  restoreTopic: { command: RestoreTopicCommand; response: RestoreTopicResponse };
  stepTopicRestore: { command: TopicRestoreStepCommand; response: void };
  reserveSchemaIds: { command: ReserveSchemaIdsRequest; response: ReserveSchemaIdsResponse };
  alterMirror: LateCommand<AlterMirrorResponse>;
  stepMirror: LateCommand<void>;
  syncMirror: LateCommand<readonly SyncProblem[]>;
};

export const featureHandlers: CommandHandlers<FeatureCommands> = {
  foldPartitions: decideFold,
  stepFold: decideFoldStep,
  endRemovals: decideRemovalEnd,
  takeRestorePoint: decidePointRequest,
  noteRestorePoint: decidePointNote,
  restoreTopic: decideTopicRestore,
  stepTopicRestore: decideTopicRestoreStep,
  reserveSchemaIds: decideIdReservation,
  alterMirror: decideLate,
  stepMirror: decideLate,
  syncMirror: decideLate,
};

export const featureRules: FeatureRules = {
  creationError: schemasCreationError,
  ownTopicError: registryRefusal,
  deletionError: mirroredDeletionError,
  deletionRecords: releaseRecords,
  resizeError: mirroredPartitionsError,
  resizeRecords: startOrderBarrier,
  growthRecords: reopeningRecords,
  configPermission(view, resources) {
    const limitError = subscriptionLimit(view, resources);
    return (values) => limitError(values) ?? mirroredConfigError(view.image, values);
  },
  configError: (view, values) =>
    subscriptionError(values) ?? schemasConfigError(view, values) ?? tieredCompactionError(view, values),
  configRecords: formerlyTieredRecords,
  electsUncleanly: (config, topic, index, partition) =>
    config.uncleanLeaderElectionEnable || hasNothingToLose(topic, index, partition),
  decisionRecords: (image, records) => [
    ...registryNoteRecords(image, records),
    ...emptyingRecords(image, records),
  ],
};
