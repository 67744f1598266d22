/**
 * Decides how far the brokers use TLS among themselves. A running cluster gets there in three rolling restarts, and each one starts when all
 * brokers have completed the one before:
 *
 * 1. `Offered`: brokers get a listener for each other, with mutual TLS. The port of the quorum accepts TLS as well.
 * 2. `Used`: they connect with TLS.
 * 3. `Required`: the port of the quorum accepts nothing else, and access rules can be enforced.
 *
 * Nothing is stored but the step of each pod, as an annotation. There is no way back: a cluster keeps TLS between its brokers.
 */
import type { ListenerSpec } from '../../api/v1alpha1/listener.ts';
import { type NodeTls, nodeTlsSteps } from '../../api/v1alpha1/security.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import type { StringMap } from '../../api/schema.ts';
import { advertisedIn, type ClusterFacts } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { PodSpec } from '../objects/objects.ts';

type Running = Pick<ClusterFacts, 'statefulSets' | 'brokers'>;

const wantsSecurity = ({ spec }: BrokerCluster): boolean =>
  spec.security !== undefined ||
  spec.listeners.some(({ tls, authentication }) => tls === true || authentication !== undefined);

/** Returns the annotations of all pods, and of the templates from which pods may start at any time. */
export const runningAnnotations = ({ statefulSets, brokers }: Running): readonly StringMap[] => [
  ...brokers.map(({ pod }) => pod.metadata.annotations ?? {}),
  ...[...statefulSets.values()].flatMap(({ spec }) =>
    spec.replicas === 0 ? [] : [spec.template.metadata.annotations],
  ),
];

/** Index in `nodeTlsSteps`; -1 without TLS. */
const stepOf = (annotations: StringMap): number =>
  nodeTlsSteps.findIndex((step) => step === annotations[names.nodeTlsAnnotation]);

export const nodeTlsIn = (annotations: StringMap | undefined): NodeTls | undefined =>
  nodeTlsSteps[stepOf(annotations ?? {})];

const lastStep = nodeTlsSteps.length - 1;
const lowestStep = (running: Running): number =>
  Math.min(lastStep, ...runningAnnotations(running).map(stepOf));

/** The step that all brokers have completed. */
export const reachedNodeTls = (running: Running): NodeTls | undefined => nodeTlsSteps[lowestStep(running)];

/** Returns the step for new pods; undefined for a cluster without security. */
export function wantedNodeTls(
  cluster: BrokerCluster,
  facts: Running & Pick<ClusterFacts, 'members'>,
): NodeTls | undefined {
  const { statefulSets, brokers, members } = facts;
  const templates = [...statefulSets.values()].map(({ spec }) => spec.template.metadata.annotations);
  const highest = Math.max(-1, ...[...templates, ...runningAnnotations(facts)].map(stepOf));
  if (highest < 0 && !wantsSecurity(cluster)) return undefined;
  const ids = new Set([...statefulSets.keys(), ...[...brokers, ...members].map(({ id }) => id)]);
  return nodeTlsSteps[ids.size < 2 ? lastStep : Math.min(lastStep, Math.max(highest, lowestStep(facts) + 1))];
}

/** Returns the listener on which a broker without TLS is reached by the others and by the operator: its first one inside Kubernetes. */
export function openListenerOf(pod: PodSpec | undefined): ListenerSpec | undefined {
  const [, name, port] = /(\w+):\/\/\$\(POD_NAME\)[^:]*:(\d+)/.exec(advertisedIn(pod) ?? '') ?? [];
  return name === undefined ? undefined : { name: name.toLowerCase(), type: 'Internal', port: Number(port) };
}

/**
 * Returns the cluster with the listeners that its brokers must have now. Until the last step, some of them replicate through the open
 * listener. So it stays first and open, whatever the spec says about its name or port.
 */
export function withOpenListener(
  cluster: BrokerCluster,
  { nodeTls, statefulSets, brokers }: Running & Pick<ClusterFacts, 'nodeTls'>,
): BrokerCluster {
  if (nodeTls === undefined || nodeTls === 'Required') return cluster;
  const [set] = statefulSets.values();
  const open = openListenerOf(brokers[0]?.pod.spec ?? (set?.spec.template.spec as PodSpec | undefined));
  if (open === undefined) return cluster;
  const { listeners } = cluster.spec;
  const peers = listeners.find(({ name }) => name === open.name)?.networkPolicyPeers;
  const others = listeners.filter(({ name, port }) => name !== open.name && port !== open.port);
  const first = peers === undefined ? open : { ...open, networkPolicyPeers: peers };
  return { ...cluster, spec: { ...cluster.spec, listeners: [first, ...others] } };
}
