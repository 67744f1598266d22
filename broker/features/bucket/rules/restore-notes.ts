// Commands about restore points. An administrator asks for one, and `broker/features/backups/points/point-driver.ts` notes its progress.
//
// Points are numbered. With `number` 7 and `begun` 8, point 7 is written and point 8 has begun. A request then sets `asked` to 9. A
// request without `asks` only reads this state. With `adoptsBucket`, the cluster forgets its last point, and point 9 may take the
// bucket back from another cluster.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Decision } from '../../../../common/base/machine.ts';
import type {
  TakeRestorePointRequest,
  TakeRestorePointResponse,
} from '../../../../common/protocol/generated/take-restore-point.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { storedTopics } from '../../../core/metadata/topics.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import {
  epochAfterTakeover,
  generationOf,
  producerIdJump,
  producerIdSkipAfter,
  raisedEpochRecords,
  type RestoreState,
  restoreStateOf,
  restoreStateRecords,
  skippedEpochRecords,
  skippedProducerIdsRecord,
  unusedEpochRecord,
} from '../../../core/metadata/feature-records/restore-state.ts';
import { apiError, noError } from '../../../core/controller/api-error.ts';
import type { ControllerView } from '../../../core/controller/controller-view.ts';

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
  const changes = asks
    ? { asked: begun + 1, problem: '', ...(adoptsBucket && { number: 0, adopts: begun + 1 }) }
    : {};
  return { records: restoreStateRecords(changes), response: { ...known, ...changes, ...noError } };
}

/** Responds with false, and changes nothing, if another controller has begun a point since `begun`, or if the skip of `epoch-skip.ts` is made already. */
export function decidePointNote(
  { image }: ControllerView,
  { begun, changes, takeback, inheritance }: PointNoteCommand,
): Decision<MetadataRecord, boolean> {
  const state = restoreStateOf(image);
  if (state.begun !== begun || state.skippedFor === changes.skippedFor)
    return { records: [], response: false };
  const jumps = takeback === undefined ? [] : jumpRecords(image, takeback);
  // The next controller may run release 0.3.0, which relies on this skip of producer ids.
  const ids = skippedProducerIdsRecord(image, producerIdSkipAfter(image.nextProducerId));
  const ofCopy = inheritance === undefined ? [] : [...skippedEpochRecords(image), ids, ...inheritance];
  return { records: [...restoreStateRecords(changes), ...jumps, ...ofCopy], response: true };
}

/** Skips the leader epochs and producer ids that the other owners of the bucket may have used. */
function jumpRecords(image: MetadataImage, { generation, lowestEpochs }: Takeback): MetadataRecord[] {
  const records: MetadataRecord[] = [
    skippedProducerIdsRecord(image, (generation - generationOf(image)) * producerIdJump),
    ...raisedEpochRecords(image, (epoch, id, index) =>
      Math.max(lowestEpochs.get(id)?.get(index) ?? 0, epochAfterTakeover(image, epoch, generation)),
    ),
  ];
  // Only the bucket has this partition. If it is added here, it must begin above the epochs of those objects.
  for (const { id, partitions } of storedTopics(image.topics))
    for (const [index, epoch] of lowestEpochs.get(id) ?? [])
      if (index >= partitions.length) records.push(unusedEpochRecord(id, index, epoch));
  return records;
}

export interface Takeback {
  /** The generation of the new owner. */
  readonly generation: number;
  /** By topic and partition: a leader epoch above all that the bucket has. */
  readonly lowestEpochs: ReadonlyMap<TopicId, ReadonlyMap<number, number>>;
}

export interface PointNoteCommand {
  readonly begun: number;
  readonly changes: Partial<RestoreState>;
  /** Set when the cluster takes its bucket back. */
  readonly takeback?: Takeback;
  /** The notes of a copy of the data folders, or none for a possible one. The same commit skips the leader epochs and producer ids that its original may have used. */
  readonly inheritance?: readonly MetadataRecord[];
}
