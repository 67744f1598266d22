/** The condition BucketReady, and the time of the newest restore point. Brokers serve without their bucket, so Ready does not depend on it. */
import type { BucketProblem } from '../../../common/admin-api/bucket-status.ts';
import type { WallMs } from '../../../common/base/brand.ts';
import type { BrokerClusterStatus } from '../../api/v1alpha1/broker-cluster.ts';
import type { BucketSpec } from '../../api/v1alpha1/bucket.ts';
import type { NewCondition } from '../../api/v1alpha1/conditions.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { rfc3339 } from '../../runtime/rfc3339.ts';
import { withoutFinalPeriod } from '../../runtime/words.ts';
import type { BrokerFacts } from '../facts.ts';

function explain({ reason }: BucketProblem, spec: BucketSpec): readonly [reason: string, advice: string] {
  const identity =
    spec.secretName === undefined ? `ServiceAccount ${spec.serviceAccountName}` : `Secret ${spec.secretName}`;
  switch (reason) {
    case 'no-bucket':
      return ['BucketMissing', 'Create the bucket, or correct spec.bucket'];
    case 'credentials':
      return ['WrongCredentials', `Check ${identity}`];
    case 'denied':
      return ['AccessDenied', `Allow ${identity} to put, get, list and delete objects`];
    case 'feature':
      return ['BrokersTooOld', 'Uploads begin when all nodes have a version with object storage'];
    case 'superseded':
      return ['Superseded', 'Stop this cluster, or the one that was restored from its objects'];
    case 'wrong-bucket':
      return ['WrongBucket', 'Check spec.bucket.url'];
    case 'damaged':
      return ['ObjectDamaged', 'The runbook has the next steps'];
    // The default is for the reasons of later versions.
    case 'unavailable':
    default:
      return ['Unreachable', 'New records stay on the volumes until the bucket answers'];
  }
}

/** Undefined for a cluster without a bucket. */
export function bucketCondition(
  { spec: { bucket: spec } }: BrokerCluster,
  brokers: readonly BrokerFacts[],
): NewCondition | undefined {
  if (spec === undefined) return undefined;
  const type = 'BucketReady';
  const tested = brokers.filter(({ bucket }) => bucket?.url === spec.url && bucket.isTested);
  for (const { id, bucket } of tested) {
    if (!bucket?.problem) continue;
    const [reason, advice] = explain(bucket.problem, spec);
    const message = `Broker ${id}: ${withoutFinalPeriod(bucket.problem.message)}. ${advice}.`;
    return { type, status: 'False', reason, message };
  }
  return tested.length === 0
    ? { type, status: 'Unknown', reason: 'NotTested', message: `No broker has tested ${spec.url} yet.` }
    : { type, status: 'True', reason: 'Reachable', message: `The brokers can use ${spec.url}.` };
}

/** Only the active controller knows the point, so the status keeps it while that broker is away. */
export function restorePointOf(
  { spec, status }: BrokerCluster,
  brokers: readonly BrokerFacts[],
): Pick<BrokerClusterStatus, 'restorePointTime'> {
  if (spec.bucket === undefined) return {};
  const times = brokers.flatMap(({ bucket }) => bucket?.restorePoint?.time ?? []);
  const time = times.length === 0 ? status?.restorePointTime : rfc3339(Math.max(...times) as WallMs);
  return time === undefined ? {} : { restorePointTime: time };
}
