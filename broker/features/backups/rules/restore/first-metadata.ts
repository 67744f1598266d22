// Builds the first metadata of a restored cluster: that of its plan, with the replicas on the new brokers, and with notes about the restore.

import type { BrokerId } from '../../../../../common/base/brand.ts';
import type { UserScramCredentialRecord } from '../../../../../common/protocol/generated/record/user-scram-credential-record.ts';
import type { ConfigCache } from '../../../../core/config/config-cache.ts';
import { restoreStateRecords } from '../../../../core/metadata/feature-records/restore-state.ts';
import { levelRecord, remoteVersion } from '../../../../core/metadata/features.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MetadataRecord } from '../../../../core/metadata/metadata-record.ts';
import { type BrokerLocation, unknownLocation } from '../../../../core/placement/location.ts';
import { inheritanceRecords } from '../../../bucket/rules/inheritance.ts';
import { imageOf } from '../../../bucket/rules/point-format.ts';
import { isAboutCluster, placedOn } from '../restored-metadata.ts';
import type { RestorePlan } from './plan-draft.ts';

export interface FoundingSettings {
  readonly configs: ConfigCache;
  /** The brokers on which the replicas are placed. */
  readonly brokers: readonly number[];
  /** Those of the brokers that have answered. `caudal restore run` knows none. */
  readonly locations?: ReadonlyMap<number, BrokerLocation>;
  /**
   * The users of `--add-scram`. They replace restored users of the same name, because the new nodes may log in with
   * them.
   */
  readonly credentials: readonly UserScramCredentialRecord[];
}

/** The result of the founder's work in the bucket. */
export interface PreparedFounding {
  readonly clusterId: string;
  readonly plan: RestorePlan;
  /** A `takeover` continues the old cluster in its bucket. A clone is a new cluster, and only reads that bucket. */
  readonly kind: 'takeover' | 'clone' | 'clone-without-bucket';
}

/** The records that tell the new cluster its place among the restore points. */
function stateRecordsOf({ plan, kind }: PreparedFounding, { configs }: FoundingSettings): MetadataRecord[] {
  const { listed, writer, chosen, point, originWriter } = plan;
  const { key, number, timeMs, failedPartitions } = listed;
  const shared = restoreStateRecords({
    owner: writer.owner,
    ownerSinceMs: writer.sinceMs,
    plan: key,
    sourceNumber: chosen.point.number,
    sourceTimeMs: chosen.point.timeMs,
    sourceFailedPartitions: chosen.point.failedPartitions,
    sourceWriter: originWriter,
    ...(kind !== 'takeover' && { cloneOf: chosen.clusterId }),
  });
  if (kind === 'clone-without-bucket') return [...shared, levelRecord(remoteVersion, 0)];
  return [
    ...shared,
    // This feature level keeps out brokers of older releases, which cannot download their replicas.
    levelRecord(remoteVersion, 1),
    // The plan is the newest restore point of the new cluster. So it is also the last one that has `begun`.
    ...restoreStateRecords({ begun: number, number, timeMs, failedPartitions }),
    ...(kind === 'takeover' ? inheritanceRecords(imageOf(point.metadata), configs, writer) : []),
    ...(plan.notes ?? []),
  ];
}

export function firstMetadata(prepared: PreparedFounding, settings: FoundingSettings): MetadataImage {
  // Brokers that have not answered would count as one rack, and would get too few replicas.
  const locations = settings.brokers.every((id) => settings.locations?.has(id) === true)
    ? settings.locations
    : undefined;
  const brokers = [...new Set(settings.brokers)]
    .sort((left, right) => left - right)
    .map((id) => ({ id: id as BrokerId, ...(locations?.get(id) ?? unknownLocation) }));
  return imageOf([
    ...placedOn(prepared.plan.point.metadata.filter(isAboutCluster), brokers),
    ...settings.credentials.map((value) => ({ type: 'UserScramCredentialRecord' as const, value })),
    ...stateRecordsOf(prepared, settings),
  ]);
}
