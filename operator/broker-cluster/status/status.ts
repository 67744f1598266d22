/**
 * Builds the status of a BrokerCluster from the same facts as the plan. All conditions exist from the first reconciliation. The
 * reason is one word for programs; the message explains the state and the next step.
 *
 * - `Ready`: all brokers are ready and match the spec, or `spec.replicas` is 0.
 * - `Reconciling`: the operator is working, or waits for something that will happen.
 * - `Stalled`: the user must act.
 * - `Paused`, `StorageMatches`, `StorageHasRoom`,
 *   `WellSpread`, `BucketReady`, `BucketShared`, `ConsoleReady`, `GroupAccessReady`, `ClientNamesLimited` and `ScalingLimited`
 *   do not affect the others. The last seven only exist with several brokers, a bucket, a console, groups, an own authority for
 *   clients, or an overload.
 */
import type { BrokerClusterStatus, BrokerState, BrokerStatus } from '../../api/v1alpha1/broker-cluster.ts';
import type { NewCondition } from '../../api/v1alpha1/conditions.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { summaryConditions } from '../../runtime/summary.ts';
import type { Autoscaling } from '../autoscale/autoscaler.ts';
import type { ConsoleState } from '../console/keeper.ts';
import { listenerStatuses } from '../objects/addresses.ts';
import { clusterIdOf } from '../plan/cluster-identity.ts';
import {
  type BrokerFacts,
  type ClusterFacts,
  isOnDeletedNode,
  isOnFailedNode,
  isTerminating,
  serves,
} from '../facts.ts';
import * as names from '../objects/names.ts';
import { registryStatus } from '../objects/schema-registry.ts';
import { nodeTlsIn, reachedNodeTls, runningAnnotations } from '../security/node-tls.ts';
import type { ClusterPlan } from '../plan/plan.ts';
import { usedAnnotationsOf } from '../plan/recovery.ts';
import { clientNamesCondition } from './authority-status.ts';
import { backupProgressOf } from './backup-progress.ts';
import { balanceStatusOf } from './balance-status.ts';
import { scaleFieldsOf } from './scale-status.ts';
import { bucketCondition, restoreFieldsOf, sharingCondition } from './bucket-status.ts';
import { type StepProblems, summaryOf } from './cluster-summary.ts';
import { commonStorageCondition } from '../plan/pool-volumes.ts';
import { sizeOf } from '../plan/storage-plan.ts';
import { spreadCondition } from './spread-status.ts';
import { roomCondition } from './volume-status.ts';
import { workOf } from './work-status.ts';
import { zoneOfNode } from '../plan/zones.ts';
import { timedConditions } from '../../runtime/waits/deadline.ts';
import { lostVolumes } from '../plan/lost-volumes.ts';

export interface ClusterStatusInput {
  readonly cluster: BrokerCluster;
  readonly facts: ClusterFacts;
  readonly plan: ClusterPlan;
  readonly outcome: StepProblems;
  readonly autoscaling: Autoscaling;
  readonly consoleState: ConsoleState;
  readonly groupAccess?: NewCondition | undefined;
  /** Current time in RFC 3339 format. */
  readonly now: string;
  readonly operatorVersion: string;
}

/** Matches the failed check of the disk among the reasons of `/readyz`. */
const diskCheckPattern = /(?:^|; )disk /;

function stateOf(broker: BrokerFacts, facts: ClusterFacts): BrokerState {
  const { members, overview } = facts;
  const member = members.find(({ id }) => id === broker.id);
  if (member === undefined || member.isLeaving) return 'Leaving';
  if (serves(broker)) return 'Serving';
  if (isTerminating(broker.pod)) return 'Restarting';
  if (overview?.brokers.some(({ id }) => id === broker.id) !== true) return 'Joining';
  const { pod } = broker;
  const lacksNode =
    pod.spec?.nodeName === undefined || isOnFailedNode(pod, facts) || isOnDeletedNode(pod, facts);
  return lacksNode ? 'Restarting' : 'CatchingUp';
}

function brokerStatus(broker: BrokerFacts, { cluster, facts }: ClusterStatusInput): BrokerStatus {
  const { pod, identity } = broker;
  const { name } = pod.metadata;
  const before = cluster.status?.brokers?.find((known) => known.pod === name);
  const claim = facts.claims.get(broker.id);
  const pool = names.poolOf(pod);
  const node = pod.spec?.nodeName;
  const zone = zoneOfNode(facts.nodes.get(node ?? ''));
  const version = identity?.version ?? before?.version;
  const host = names.podHost(cluster.metadata.name, name, cluster.metadata.namespace ?? '');
  const seen = facts.overview?.brokers.find(({ id }) => id === broker.id);
  return {
    id: identity?.id ?? broker.id,
    pod: name,
    ...(pool === undefined ? {} : { pool }),
    state: lostVolumes(facts).some(({ id }) => id === broker.id) ? 'Lost' : stateOf(broker, facts),
    ...(node === undefined ? {} : { node }),
    ...(zone === undefined ? {} : { zone }),
    ...(claim === undefined ? {} : { volumeClaim: claim.metadata.name, volumeSize: sizeOf(claim) }),
    ...(version === undefined ? {} : { version }),
    ready: serves(broker),
    ...(diskCheckPattern.test(identity?.health ?? '') ? { diskProblem: true } : {}),
    ...(seen === undefined
      ? {}
      : {
          voter: seen.voter,
          leaders: seen.leaders,
          replicas: seen.replicas,
          notInSync: seen.notInSync,
        }),
    adminUrl: `${nodeTlsIn(pod.metadata.annotations) === undefined ? 'http' : 'https'}://${host}:${names.adminPort}`,
  };
}

const judge = (
  type: 'Paused' | 'ScalingLimited',
  status: NewCondition['status'],
  { reason, message }: Pick<NewCondition, 'reason' | 'message'>,
): NewCondition => ({ type, status, reason, message });

function conditionsOf({
  cluster,
  facts,
  plan,
  outcome,
  consoleState,
  groupAccess,
  autoscaling: { limit },
}: ClusterStatusInput): NewCondition[] {
  const { paused } = cluster.spec;
  const summary = summaryOf({ cluster, facts, plan, outcome });
  return [
    ...summaryConditions(summary),
    paused
      ? judge('Paused', 'True', {
          reason: 'AsAsked',
          message: 'Nothing is changed until spec.paused is false again.',
        })
      : judge('Paused', 'False', { reason: 'NotAsked', message: 'The operator applies the spec.' }),
    commonStorageCondition(cluster, facts, outcome.refusedVolumeChange),
    roomCondition(cluster, facts, outcome.refusedVolumeChange),
    ...[
      spreadCondition(cluster, facts, summary),
      bucketCondition(cluster, facts.brokers),
      sharingCondition(cluster, facts.brokers),
      consoleState.condition,
      groupAccess,
      clientNamesCondition(cluster),
      limit && judge('ScalingLimited', 'True', limit),
    ].filter((one) => one !== undefined),
  ];
}

function totalsOf({ overview }: ClusterFacts): Pick<BrokerClusterStatus, 'voters' | 'notInSync'> {
  if (overview === undefined) return {};
  return {
    voters: overview.brokers.filter(({ voter }) => voter).length,
    notInSync: overview.brokers.reduce((sum, { notInSync }) => sum + notInSync, 0),
  };
}

function securityOf({ cluster, facts }: ClusterStatusInput): Pick<BrokerClusterStatus, 'security'> {
  const trust = facts.secrets.trust ?? cluster.status?.security;
  if (trust === undefined || facts.nodeTls === undefined) return {};
  const { trustedCertificates, authority, replacement } = trust;
  const nodeTls = reachedNodeTls(facts);
  const running = runningAnnotations(facts);
  const authorization =
    running.length === 0
      ? cluster.spec.security?.authorization === true
      : running.every((annotations) => names.authorizationAnnotation in annotations);
  const optional = { ...(nodeTls && { nodeTls }), ...(replacement && { replacement }) };
  return { security: { authorization, trustedCertificates, authority, ...optional } };
}

function commonVersion(brokers: readonly BrokerStatus[]): string {
  const versions = new Set(brokers.map(({ version }) => version));
  const [version] = versions;
  return versions.size === 1 ? (version ?? '') : '';
}

export function statusOf(input: ClusterStatusInput): BrokerClusterStatus {
  const { cluster, facts, now, operatorVersion } = input;
  const { metadata, status: before } = cluster;
  const generation = metadata.generation ?? 0;
  const brokers = facts.brokers.map((broker) => brokerStatus(broker, input));
  const timed = timedConditions(before, conditionsOf(input), { generation, now });
  const ready = timed.conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
  const clusterId = clusterIdOf(cluster, facts) ?? before?.clusterId;
  const usedAnnotations = usedAnnotationsOf(cluster, facts);
  const reconciledBy = ready ? operatorVersion : before?.operatorVersion;
  const featureLevels = facts.featureLevels ?? before?.featureLevels;
  const work = workOf(input, now);
  const balance = balanceStatusOf(cluster, facts);
  const selector = Object.entries(names.selectorLabels(metadata.name)).map(
    ([name, value]) => `${name}=${value}`,
  );
  return {
    observedGeneration: generation,
    replicas: facts.brokers.length,
    readyReplicas: facts.brokers.filter(serves).length,
    selector: selector.join(','),
    ...scaleFieldsOf(input, undefined),
    ...totalsOf(facts),
    ...(clusterId === undefined ? {} : { clusterId }),
    ...(Object.keys(usedAnnotations).length === 0 ? {} : { usedAnnotations }),
    version: commonVersion(brokers),
    ...(reconciledBy === undefined ? {} : { operatorVersion: reconciledBy }),
    ...(featureLevels && { featureLevels }),
    ...restoreFieldsOf(cluster, facts.brokers, clusterId),
    ...backupProgressOf(facts.brokers, before),
    ...(work === undefined ? {} : { work }),
    ...(balance && { balance }),
    brokers,
    listeners: listenerStatuses(cluster, facts),
    ...securityOf(input),
    ...registryStatus(cluster, facts.secrets),
    ...(input.consoleState.addresses && { console: input.consoleState.addresses }),
    ...timed,
  };
}
