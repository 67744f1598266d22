/**
 * Summarizes the state of a cluster as one kind, reason and message for its conditions. If there are several problems, the most
 * important one is reported. Messages of brokers, nodes and the API server are included.
 */
import { clusterLabel } from '../../api/v1alpha1/group.ts';
import type { WallMs } from '../../../common/base/brand.ts';
import { type BrokerCluster, disruptionBudgets } from '../../runtime/resources.ts';
import { parseRfc3339, rfc3339 } from '../../runtime/rfc3339.ts';
import { ready, stalled, type Summary, working } from '../../runtime/summary.ts';
import { withoutFinalPeriod } from '../../runtime/words.ts';
import { listenerStatuses } from '../objects/addresses.ts';
import type { Refusal } from '../applying.ts';
import {
  type BrokerFacts,
  claimsOf,
  type ClusterFacts,
  type Failure,
  failureOf,
  hasBegun,
  isOnDeletedNode,
  isOnFailedNode,
  isTerminating,
  serves,
} from '../facts.ts';
import { policyAdvice } from '../quota-refusal.ts';
import { drainTaintOf } from '../removal/cordons.ts';
import { delayedStop } from '../removal/turning-off.ts';
import { cordonedNodeOf } from '../plan/lost-volumes.ts';
import { blockedResizeWords, lowMemorySummary, outOfMemoryWords } from './memory-limit.ts';
import { failedNodeWords } from './node-advice.ts';
import type { Pod } from '../objects/objects.ts';
import type { ClusterPlan } from '../plan/plan.ts';
import { allMigrationWords } from '../plan/pool-volumes.ts';
import { classWords, deletedClaimWords, isUnbound, type RefusedVolumeChange } from '../plan/storage-plan.ts';
import { lossSummary, restoreSummary } from './recovery-summary.ts';
import { growthSummary, restoreSpaceSummary } from './volume-status.ts';
import { wrongRackWords, zoneSummary } from './zone-summary.ts';
import { refusesWrites } from '../../../common/admin-api/broker-problem.ts';
import { withClusterProgress } from './progress.ts';
import { balanceWords, moveWaitWords } from './balance-status.ts';
import { startSummary } from './start-summary.ts';

/** Problems of the executed steps. */
export interface StepProblems {
  readonly refusedVolumeChange: RefusedVolumeChange | undefined;
  /** The error message if a broker rejected a setting. */
  readonly settingRefused: string | undefined;
  /** The feature level that the brokers rejected, with their error message. */
  readonly featureRefused?: string;
  /** Objects that the API server rejected. */
  readonly refused: readonly Refusal[];
  /** Objects that were skipped, as `Kind name`, because another program keeps reverting them. */
  readonly contested: readonly string[];
  /** What a restart waits for, as the brokers say; empty if it waits for nothing. */
  readonly restartWaits: string;
}

export interface SummaryInput {
  readonly cluster: BrokerCluster;
  readonly facts: ClusterFacts;
  readonly plan: ClusterPlan;
  readonly outcome: StepProblems;
}

/** Matches error messages of the broker about invalid settings. They begin with the source or the name of the setting. */
const settingErrorPattern =
  /^(?:file|flag|environment \S+):|for configuration |^(?:listeners|log\.dirs|admin\.listener)\b/;

/** The state for a failing container that is not the broker's. */
function containerSummary(pod: string, { kind, container, message: said }: Failure): Summary {
  const message = withoutFinalPeriod(said);
  const where = `Pod ${pod}, container ${container}`;
  switch (kind) {
    case 'image':
      return stalled(
        'ImagePullFailed',
        `${where}: ${message}. Correct its image in spec.template, or the access to its registry.`,
      );
    case 'crash':
      return stalled(
        'ContainerFails',
        `${where} crashes: ${message}. Correct it in spec.template. Run kubectl logs ${pod} -c ${container} for details.`,
      );
    case 'container':
    case 'unschedulable':
      return stalled('PodRefused', `${where}: ${message}. Correct spec.template.`);
  }
}

/** Matches messages of the scheduler about claims without a volume. */
const unboundVolumePattern = /unbound immediate PersistentVolumeClaims|persistent volumes to bind/;

function volumeSummary(pod: string, message: string, facts: ClusterFacts): Summary | undefined {
  const claim = unboundVolumePattern.test(message) ? claimsOf(facts).find(isUnbound) : undefined;
  if (claim === undefined) return undefined;
  const { name } = claim.metadata;
  return working(
    'VolumePending',
    `Pod ${pod} waits for the volume of claim ${name}${classWords(claim)}; kubectl describe persistentvolumeclaim ${name} shows the reason. ` +
      'Correct spec.storage if its class does not exist (kubectl get storageclasses) or its size is not available.',
  );
}

function cordonSummary({ id, pod }: BrokerFacts, facts: ClusterFacts): Summary | undefined {
  const node = failureOf(pod)?.kind === 'unschedulable' ? cordonedNodeOf(id, facts) : undefined;
  if (node === undefined) return undefined;
  const volume = facts.claims.get(id)?.spec.volumeName;
  const taint = drainTaintOf(facts.nodes.get(node));
  const next =
    taint === undefined
      ? `It starts after kubectl uncordon ${node}.`
      : `An autoscaler removes this node (${taint}). The volume is then lost, and the broker gets an empty one.`;
  return working(
    'Unschedulable',
    `Pod ${pod.metadata.name} needs volume ${volume}, which exists only on the cordoned node ${node}. ${next}`,
  );
}

function failureSummary(pod: string, failure: Failure): Summary {
  if (failure.container !== undefined) return containerSummary(pod, failure);
  const { kind } = failure;
  const message = withoutFinalPeriod(failure.message);
  switch (kind) {
    case 'unschedulable':
      return working('Unschedulable', `No node can run pod ${pod}: ${message}. Add a node, or request less.`);
    case 'image':
      return stalled(
        'ImagePullFailed',
        `Pod ${pod}: ${message}. Correct spec.image, or the access to its registry.`,
      );
    case 'container':
      return stalled('PodRefused', `Pod ${pod}: ${message}. Correct spec.template.`);
    case 'crash':
      return settingErrorPattern.test(message)
        ? stalled('InvalidConfig', `Pod ${pod} cannot start: ${message}. Correct spec.config.`)
        : stalled('BrokerFails', `Pod ${pod} crashes: ${message}. Run kubectl logs ${pod} for details.`);
  }
}

/** Existing objects whose names conflict with the objects of this cluster. */
const namesSummary = ({ plan: { taken } }: SummaryInput): Summary | undefined =>
  taken.length === 0 ? undefined : nameTaken(taken);

export function nameTaken(taken: readonly string[]): Summary {
  const words = taken.join(', ');
  return stalled(
    'NameTaken',
    `${words}: already exists and does not belong to this cluster. Choose another cluster name, or delete it. Deleting a claim or a StatefulSet can destroy the data on its volume.`,
  );
}

/** Objects of the cluster that the API server rejected. */
const refusalSummary = ({ outcome: { refused } }: SummaryInput): Summary | undefined =>
  refused.length === 0 ? undefined : objectsRefused(refused);

export function objectsRefused(refused: readonly Refusal[]): Summary {
  const words = refused.map(({ object, message }) => `${object}: ${withoutFinalPeriod(message)}`).join('; ');
  return stalled('ObjectRefused', `Kubernetes rejects ${words}. ${adviceFor(refused[0])}`);
}

function adviceFor(refusal: Refusal | undefined): string {
  if (refusal?.by !== 'spec')
    return `${policyAdvice(refusal?.message ?? '')}, or change this quota, policy or permission. The operator retries.`;
  return /must be less than or equal to \S+ limit/.test(refusal.message)
    ? 'Request less, or set a higher limit in spec.resources. A limit that is not in the spec is the default of a LimitRange.'
    : 'Correct this part of the spec.';
}

/** Pods that the API server does not admit, or would not admit after a restart. */
function admissionSummary({ facts: { absentPods }, plan }: SummaryInput): Summary | undefined {
  return absentPods?.refusal === undefined ? plan.obstacle : objectsRefused([absentPods.refusal]);
}

/** Objects that another program keeps reverting. */
function conflictSummary({ outcome: { contested } }: SummaryInput): Summary | undefined {
  if (contested.length === 0) return undefined;
  const words = contested.join(', ');
  return stalled(
    'ChangedByOthers',
    `${words}: another program keeps reverting the changes of the operator, so the operator applies them less often. kubectl get --output yaml --show-managed-fields shows the program.`,
  );
}

/** A volume that was on a node that no longer exists. */
function lostVolumeSummary({ cluster, facts, plan: { lost } }: SummaryInput): Summary | undefined {
  if (lost === undefined) return undefined;
  const what = `Volume claim ${lost.claim.metadata.name} of broker ${lost.id} was on node ${lost.node}, which no longer exists`;
  if (facts.members.length < 2)
    return stalled(
      'DataLost',
      `${what}. Add this node again, or delete the claim and the pod, and restore the data from ${cluster.spec.bucket?.url ?? 'a backup'}. That gives up the records that only this volume has.`,
    );
  const { cause, cure } = lost.objection ?? {};
  if (cure !== undefined) return stalled('BrokerLost', `${what}. The claim stays, because ${cause}. ${cure}`);
  const seconds = cluster.spec.replaceLostAfterSeconds;
  const now = cause === undefined ? '' : ` At present, ${cause}.`;
  return working(
    'BrokerLost',
    `${what}. The broker gets an empty volume after ${seconds} seconds, when the other brokers have all records.${now}`,
    { extraMs: seconds * 1000 },
  );
}

/** Reasons why the settings of the spec cannot be applied. */
function settingsSummary({ plan, outcome }: SummaryInput): Summary | undefined {
  if (plan.settingsProblems.length > 0) {
    const words = plan.settingsProblems.map(withoutFinalPeriod).join('; ');
    return stalled('InvalidConfig', `${words}. The brokers keep their old settings. Correct spec.config.`);
  }
  if (outcome.featureRefused !== undefined)
    return stalled(
      'InvalidConfig',
      `The brokers rejected ${withoutFinalPeriod(outcome.featureRefused)}. Correct spec.featureLevels.`,
    );
  if (outcome.settingRefused === undefined) return undefined;
  return stalled(
    'InvalidConfig',
    `A broker rejected a setting: ${withoutFinalPeriod(outcome.settingRefused)}. Correct spec.config.`,
  );
}

/** No rule of the API can check this, since the brokers of pools count too. */
function replicationSummary({ cluster: { spec } }: SummaryInput): Summary | undefined {
  const factor = Number(spec.config?.['default.replication.factor'] ?? 1);
  const message = `default.replication.factor is ${factor}, but the cluster has ${spec.replicas} brokers, so no topic can be created with it. Add brokers, or correct spec.config.`;
  return factor > spec.replicas ? stalled('TooFewBrokers', message) : undefined;
}

/** Causes outside of a pod that does not serve. Its own status is then old, or shows only a consequence. */
function surroundingsSummary({ facts }: SummaryInput): Summary | undefined {
  for (const { id } of facts.members) {
    const broker = facts.brokers.find((each) => each.id === id);
    if (broker !== undefined && serves(broker)) continue;
    if (broker !== undefined && isOnDeletedNode(broker.pod, facts)) {
      const { metadata, spec } = broker.pod;
      const message = `Node ${spec?.nodeName} of pod ${metadata.name} no longer exists. Kubernetes replaces the pod in about a minute.`;
      return working('NodeNotReady', message, { cure: `Run kubectl delete pod ${metadata.name} --force.` });
    }
    if (broker !== undefined && isOnFailedNode(broker.pod, facts))
      return working('NodeNotReady', failedNodeWords(broker, facts));
    const claim = facts.claims.get(id);
    if (claim?.metadata.deletionTimestamp !== undefined && !isUnbound(claim))
      return working('ClaimTerminating', deletedClaimWords(claim));
    const hasFailed =
      broker && !isTerminating(broker.pod) && (failureOf(broker.pod) !== undefined || !hasBegun(broker.pod));
    const lowMemory = hasFailed === true ? lowMemorySummary(broker!.pod) : undefined;
    if (lowMemory !== undefined) return lowMemory;
  }
  return undefined;
}

/** The deletion timestamp of a pod is the end of its grace period. */
function deletedAt({ metadata: { deletionTimestamp = '', deletionGracePeriodSeconds = 0 } }: Pod): string {
  const end = parseRfc3339(deletionTimestamp);
  return end === undefined ? deletionTimestamp : rfc3339((end - deletionGracePeriodSeconds * 1000) as WallMs);
}

/** A node kills a pod at the end of its grace period, and needs a moment to report that. */
const overdueMs = 30_000;

function terminationSummary(pod: Pod, now: WallMs): Summary {
  const { name, deletionTimestamp = '' } = pod.metadata;
  const node = pod.spec?.nodeName;
  const isOverdue = node !== undefined && now - (parseRfc3339(deletionTimestamp) ?? 0) > overdueMs;
  const next = isOverdue ? `Its grace period is over, so check node ${node}.` : 'Its broker shuts down.';
  return working('PodTerminating', `Pod ${name} has been terminating since ${deletedAt(pod)}. ${next}`, {
    progress: name,
    extraMs: (pod.metadata.deletionGracePeriodSeconds ?? 0) * 1000,
  });
}

/** Reasons why a broker is not ready. */
function serviceSummary({ cluster, facts }: SummaryInput): Summary | undefined {
  for (const broker of facts.brokers) {
    const { pod } = broker;
    const failure = isTerminating(pod) ? undefined : failureOf(pod);
    if (failure === undefined) continue;
    const { name } = pod.metadata;
    const killed = failure.kind === 'crash' ? outOfMemoryWords(pod) : '';
    if (killed !== '') return stalled('BrokerFails', `Pod ${name} crashes. ${killed}`);
    return (
      cordonSummary(broker, facts) ??
      volumeSummary(name, failure.message, facts) ??
      failureSummary(name, failure)
    );
  }
  const replicas = facts.members.length;
  const terminating = facts.brokers.find(({ pod }) => isTerminating(pod));
  if (terminating !== undefined) return terminationSummary(terminating.pod, facts.now);
  if (facts.brokers.length < replicas) {
    return working(
      'Creating',
      `${facts.brokers.length} of ${replicas} pods exist. Kubernetes creates the others. If it does not, kubectl describe statefulset --selector ${clusterLabel}=${cluster.metadata.name} shows the reason.`,
    );
  }
  const starting = facts.brokers.find((broker) => !serves(broker));
  return starting && startSummary(starting);
}

/** Problems that a ready broker reports, or that the active controller has found. */
function healthSummary({ facts }: SummaryInput): Summary | undefined {
  const sick = facts.overview?.brokerProblems?.find((problem) => !refusesWrites(problem));
  if (sick !== undefined)
    return stalled('BrokerDegraded', `${sick.message} See "Writes are slow" in the runbook.`);
  const unhealthy = facts.brokers.find(({ identity }) => identity !== undefined && identity.health !== '');
  if (unhealthy?.identity === undefined) return undefined;
  const { id, health, restartHelps } = unhealthy.identity;
  const next = restartHelps
    ? 'Its pod is replaced after a run time of ten minutes.'
    : 'The runbook has the solution.';
  const pool = facts.members.find((member) => member.id === id)?.pool?.metadata.name;
  const space = /no space|\bfull\b/.test(health)
    ? ` To get space, raise spec.storage.size${pool === undefined ? '' : ` of BrokerPool ${pool}`}.`
    : '';
  return stalled('BrokerDegraded', `Broker ${id}: ${withoutFinalPeriod(health)}.${space} ${next}`);
}

/** A changed pod template whose test is running or has failed. */
function preflightSummary({ plan: { preflight } }: SummaryInput): Summary | undefined {
  if (preflight.passed) return undefined;
  if (preflight.failure === undefined) {
    const message =
      'The new pod template is tested in a preflight pod before a broker is replaced. If this takes long, kubectl describe pod shows the reason.';
    return working('Preflight', message);
  }
  const { pod, why } = preflight.failure;
  const summary = failureSummary(pod, why);
  return { ...summary, message: `${summary.message} Until then the brokers keep their old template.` };
}

/** Brokers that leave, or cannot leave. */
function scalingSummary({ cluster, facts, plan: { scaling } }: SummaryInput): Summary | undefined {
  const { replicas } = cluster.spec;
  if (scaling.refusal !== undefined)
    return stalled(
      'CannotShrink',
      `${replicas} brokers are requested, but ${scaling.refusal.cause}. All ${facts.members.length} brokers stay. ${scaling.refusal.cure}`,
    );
  if (scaling.progress === '') return undefined;
  const isMigration = facts.members.some(({ isReplaced }) => isReplaced);
  const details = scaling.progress.includes('kept records')
    ? {
        cure: 'Wait for that deadline. Or save the records with caudal kept export, and destroy them with caudal kept destroy.',
      }
    : {};
  const waits = moveWaitWords(
    cluster,
    facts,
    scaling.leaving.map(({ id }) => id),
  );
  return working(isMigration ? 'Migrating' : 'Shrinking', scaling.progress + waits, details);
}

/** Pending work while all brokers are ready. */
function workSummary({ cluster, facts, plan, outcome }: SummaryInput): Summary | undefined {
  const { next, outdated, waitsFor, updatesWaitFor } = plan.restarts;
  const [first] = outdated;
  if (first !== undefined && updatesWaitFor === '') {
    const { name } = (next ?? first).broker.pod.metadata;
    const waits = waitsFor === '' ? outcome.restartWaits : waitsFor;
    const wait = waits === '' ? '' : `; it waits for ${waits}`;
    // The roll of another cluster has its own deadline, and its progress is not known here.
    const details = waits.startsWith('BrokerCluster ')
      ? { progress: waits, limitMs: 6 * 3_600_000, cure: 'Check that cluster.' }
      : {};
    return working(
      'Restarting',
      `Pod ${name} must be replaced because ${(next ?? first).why}${wait}.`,
      details,
    );
  }
  if (plan.altering.length > 0) {
    return working('ApplyingConfiguration', `Settings must be changed in ${plan.altering.join(', ')}.`);
  }
  const unknown = listenerStatuses(cluster, facts).find(({ bootstrapServers }) => bootstrapServers === '');
  if (unknown !== undefined) {
    return working('WaitingForAddress', `Listener ${unknown.name} has no address yet. See its Service.`);
  }
  // The budget follows the state of the brokers. A follower that is slow for a moment must not make the cluster unready.
  const needsApply = plan.steps.some((step) => step.do === 'apply' && step.type !== disruptionBudgets);
  return needsApply || plan.needsRelease
    ? working('Applying', 'Objects of the cluster must be updated.')
    : undefined;
}

/** Other updates may wait for a window or an approval while the cluster is ready. But it must not look protected before it is. */
function securitySummary({ plan: { isSecured, restarts } }: SummaryInput): Summary | undefined {
  const wait = restarts.updatesWaitFor === '' ? '' : ` Their restart waits for ${restarts.updatesWaitFor}.`;
  return isSecured
    ? undefined
    : working('Securing', `The brokers do not have the security of the spec yet.${wait}`);
}

/** The state of a cluster with `spec.replicas: 0`. */
function offSummary(left: number): Summary {
  if (left > 0) return working('TurningOff', `${left} pods must terminate because spec.replicas is 0.`);
  return ready('Off', 'The cluster is off because spec.replicas is 0. Its volumes are kept.');
}

/** Returns the most important problem or pending work. Undefined if all brokers are ready and match the spec. */
function foundSummary(input: SummaryInput): Summary | undefined {
  const { cluster, facts } = input;
  if (input.plan.repair !== undefined) return refusalSummary(input) ?? input.plan.repair;
  if (cluster.spec.replicas === 0)
    return refusalSummary(input) ?? delayedStop(cluster, facts)?.summary ?? offSummary(facts.brokers.length);
  return (
    namesSummary(input) ??
    refusalSummary(input) ??
    input.plan.prerequisite ??
    admissionSummary(input) ??
    lossSummary(cluster, facts) ??
    lostVolumeSummary(input) ??
    surroundingsSummary(input) ??
    zoneSummary(cluster, facts) ??
    restoreSpaceSummary(cluster, facts, input.outcome.refusedVolumeChange) ??
    restoreSummary(cluster, facts) ??
    serviceSummary(input) ??
    settingsSummary(input) ??
    conflictSummary(input) ??
    preflightSummary(input) ??
    workSummary(input) ??
    scalingSummary(input) ??
    securitySummary(input) ??
    facts.secrets.problem ??
    healthSummary(input) ??
    facts.routeProblem ??
    replicationSummary(input) ??
    // It must be the last one: backups take it for a cluster at rest.
    growthSummary(cluster, facts)
  );
}

function unreplicatedWords({ members, overview }: ClusterFacts): string {
  const topics = overview?.unreplicatedTopics ?? [];
  if (members.length < 2 || topics.length === 0) return '';
  return ` Topics with a single replica are unavailable while their broker restarts: ${topics.join(', ')}.`;
}

function evictionWords({ cluster, facts: { evictionHold } }: SummaryInput): string {
  const ids = evictionHold?.outOfSync ?? [];
  if (ids.length === 0 || cluster.spec.paused) return '';
  return ` Node drains wait until ${ids.length === 1 ? `broker ${ids[0]} is` : `brokers ${ids.join(', ')} are`} in sync.`;
}

/** Each message names the sick brokers, because restarts, drains and scaling may wait for them. */
export function summaryOf(input: SummaryInput): Summary {
  const summary = withClusterProgress(mainSummary(input), input.facts, input.plan);
  const unnamed = (input.facts.overview?.brokerProblems ?? [])
    .map(({ message }) => message)
    .filter((message) => !summary.message.includes(message));
  return { ...summary, message: [summary.message, ...unnamed].join(' ') };
}

function mainSummary(input: SummaryInput): Summary {
  const { cluster, facts } = input;
  const { replicas, paused } = cluster.spec;
  const found = foundSummary(input);
  if (found === undefined) {
    const { updatesWaitFor } = input.plan.restarts;
    const update = updatesWaitFor === '' ? '' : ` An update waits for ${updatesWaitFor}.`;
    return ready(
      'Serving',
      `${replicas} of ${replicas} brokers are ready.${update}${evictionWords(input)}${wrongRackWords(facts)}${blockedResizeWords(facts)}${unreplicatedWords(facts)}${balanceWords(cluster, facts)}`,
    );
  }
  if (found.kind !== 'working') return { ...found, message: `${found.message}${evictionWords(input)}` };
  const message = [found.message + wrongRackWords(facts), allMigrationWords(cluster, facts)]
    .join(' ')
    .trimEnd();
  // While paused, the operator does not continue this work.
  return paused
    ? stalled('Paused', `${message} The operator does nothing while spec.paused is true.`)
    : { ...found, message };
}
