// Commands about restore points. An administrator asks for one, and `host/remote/points/point-driver.ts` notes its progress.

import type { Decision } from '../../../common/base/machine.ts';
import type {
  TakeRestorePointRequest,
  TakeRestorePointResponse,
} from '../../../common/protocol/generated/take-restore-point.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import {
  generationOf,
  type RestoreState,
  restoreStateOf,
  restoreStateRecords,
} from '../metadata/restore-state.ts';
import { apiError, noError } from './api-error.ts';
import type { ControllerView } from './controller-view.ts';

export function decidePointRequest(
  { image, configs }: ControllerView,
  { asks, adoptsBucket }: TakeRestorePointRequest,
): Decision<MetadataRecord, TakeRestorePointResponse> {
  const { begun, asked, problem, number, timeMs, failedPartitions } = restoreStateOf(image);
  const known = { asked, problem, number, timeMs, failedPartitions, wasRestored: generationOf(image) > 0 };
  if (configs.brokerConfig(image).caudalRemoteUrl === '') {
    const error = apiError('INVALID_REQUEST', 'Restore points need a bucket: set caudal.remote.url.');
    return { records: [], response: { ...known, ...error } };
  }
  // A point that has begun may lack the newest records.
  const changes = asks ? { asked: begun + 1, problem: '', ...(adoptsBucket && { number: 0 }) } : {};
  return { records: restoreStateRecords(changes), response: { ...known, ...changes, ...noError } };
}

/** Responds with false, and changes nothing, if another controller has begun a point since `begun`. */
export function decidePointNote(
  { image }: ControllerView,
  { begun, changes }: PointNoteCommand,
): Decision<MetadataRecord, boolean> {
  const isCurrent = restoreStateOf(image).begun === begun;
  return { records: isCurrent ? restoreStateRecords(changes) : [], response: isCurrent };
}

export interface PointNoteCommand {
  readonly begun: number;
  readonly changes: Partial<RestoreState>;
}
