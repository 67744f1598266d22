/**
 * Plans the steps for running brokers: dynamic settings, feature levels, and the annotations of their pods. A restarted container reads
 * the annotations, so they must be up to date at all times.
 */
import { type BrokerCluster, pods } from '../runtime/resources.ts';
import { lacksClusterId } from './plan/cluster-identity.ts';
import type { Desired } from './objects/desired.ts';
import { annotationOf, type BrokerFacts, type ClusterFacts, serves } from './facts.ts';
import * as names from './objects/names.ts';
import type { RestartPlan } from './plan/restart-plan.ts';
import { isSecuritySetting } from './security/security-settings.ts';
import { type SettingsPlan, settingsPlan } from './plan/settings-plan.ts';
import type { Step } from './plan/steps.ts';

/**
 * Settings from the environment of the pod, which change only with the template, and marks that the cluster keeps for itself. The source of
 * a restore has no effect on a broker that serves.
 */
const otherSettings: ReadonlySet<string> = new Set([
  'admin.token.file',
  'advertised.listeners',
  'broker.machine',
  'broker.rack',
  'caudal.mirror.source.dir',
  'caudal.remote.clone.credentials',
  'caudal.remote.clone.endpoint',
  'caudal.remote.clone.point',
  'caudal.remote.clone.region',
  'caudal.remote.clone.url',
  'caudal.remote.owner.name',
  'caudal.remote.restore',
  'caudal.remote.restore.takeover',
  'caudal.remote.stop.wait.ms',
  'caudal.remote.volumes.id',
  'controller.quorum.bootstrap.servers',
  'node.id',
  'broker.drain',
  'broker.demoted',
  'broker.absence',
]);

export function settingsOfBroker({ settings, pod }: BrokerFacts, desired: Desired): SettingsPlan | undefined {
  return settings === undefined
    ? undefined
    : settingsPlan(
        desired.settings,
        settings.filter(({ name }) => !otherSettings.has(name) && !isSecuritySetting(name)),
        annotationOf(pod, names.settingsAnnotation) === desired.settingsMark,
      );
}

export function brokerSteps(broker: BrokerFacts, plan: SettingsPlan | undefined, mark: string): Step[] {
  if (plan === undefined || !serves(broker)) return [];
  if (plan.change !== undefined) return [{ do: 'alter', broker, change: plan.change }];
  const marked = annotationOf(broker.pod, names.settingsAnnotation) === mark;
  return marked || plan.restart.length > 0
    ? []
    : [
        {
          do: 'mark',
          type: pods,
          object: broker.pod,
          annotations: { [names.settingsAnnotation]: mark },
        },
      ];
}

/** Sets annotations of running pods that a restarted container reads. */
export function identitySteps({ brokers }: ClusterFacts, { clusterId, peers }: Desired): Step[] {
  return brokers.flatMap((broker): Step[] => {
    const { pod, identity } = broker;
    // A broker without a cluster must start again with another list. It is found by its old one.
    const hasCluster = (identity?.clusterId ?? '') !== '';
    const annotations = {
      ...(lacksClusterId(broker, clusterId) ? { [names.clusterIdAnnotation]: clusterId ?? '' } : {}),
      ...(hasCluster && annotationOf(pod, names.peersAnnotation) !== peers
        ? { [names.peersAnnotation]: peers }
        : {}),
    };
    return Object.keys(annotations).length === 0
      ? []
      : [{ do: 'mark', type: pods, object: pod, annotations }];
  });
}

/** A higher level may close the way back to the former image. So levels wait until an update has reached all brokers. */
export function featureSteps(
  { spec }: BrokerCluster,
  { brokers, members, featureLevels }: ClusterFacts,
  { outdated }: RestartPlan,
): Step[] {
  if (outdated.length > 0 || brokers.filter(serves).length < members.length) return [];
  return Object.entries(spec.featureLevels ?? {})
    .filter(([name, level]) => featureLevels === undefined || (featureLevels[name] ?? 0) !== level)
    .map(([name, level]) => ({ do: 'set-feature', name, level }));
}
