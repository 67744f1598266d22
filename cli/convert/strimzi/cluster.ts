/** Converts a Kafka with its pools. If one pool cannot be converted, the cluster is left out, because it would have too few brokers. */
import type { ClusterRef } from '../../../operator/api/v1alpha1/common.ts';
import { brokerClusterKind } from '../../../operator/api/v1alpha1/kinds.ts';
import { hostLabel, zoneLabel } from '../../../operator/broker-cluster/objects/names.ts';
import type { SourceResource } from '../manifests.ts';
import { type ConversionResult, present } from '../result.ts';
import { type SourceField, UnconvertibleError, type Values } from '../source-field.ts';
import { reportAuthorities } from './certificates-and-addresses.ts';
import { convertListeners, ipFamiliesIn } from './listeners.ts';
import {
  annotationOf,
  clusterNameOf,
  convertMetadata,
  isPaused,
  labelsIn,
  requiredClusterName,
} from './metadata.ts';
import { convertPodTemplate, convertResources } from './pod-template.ts';
import { convertPool, requiredReplicas } from './pool.ts';
import { brokerSettings } from './settings.ts';
import { convertClaimMarks, convertStorage } from './storage.ts';

/** The facts of a cluster that its topics and users depend on. */
export interface ConvertedCluster {
  readonly name: string;
  readonly namespace: string | undefined;
  /** By kind: the other namespace in which Strimzi looks for the resources of this cluster. */
  readonly watched: Readonly<Record<string, string | undefined>>;
  readonly hasAuthorization: boolean;
  readonly authentications: readonly unknown[];
  readonly defaultPartitions: number;
  readonly secretPrefix: string;
}

/** Returns the cluster of a topic or user. A resource without a namespace gets one when it is applied, so it may be in any. */
export function homeOf(
  source: SourceResource,
  clusters: readonly ConvertedCluster[],
): ConvertedCluster | undefined {
  const named = clusters.filter(({ name }) => name === clusterNameOf(source));
  return (
    named.find(({ namespace, watched }) => (watched[source.kind] ?? namespace) === source.namespace) ??
    named.find(({ namespace }) => namespace === source.namespace) ??
    named.find(({ namespace }) => namespace === undefined || source.namespace === undefined)
  );
}

export function clusterRefOf(source: SourceResource, cluster: ConvertedCluster | undefined): ClusterRef {
  const name = requiredClusterName(source);
  const namespace = cluster?.namespace;
  const isElsewhere = cluster?.watched[source.kind] !== undefined && namespace !== source.namespace;
  return isElsewhere && namespace !== undefined ? { name, namespace } : { name };
}

const kafkasAuthorizers = [
  'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'kafka.security.authorizer.AclAuthorizer',
];

function convertAuthorization(field: SourceField): Values | undefined {
  if (!field.exists) return undefined;
  const type = field.at('type').requiredText();
  const isKafkas = type === 'custom' && kafkasAuthorizers.includes(field.at('authorizerClass').text() ?? '');
  if (type !== 'simple' && !isKafkas)
    throw new UnconvertibleError(
      field,
      `Caudal has no authorization of type ${type}; use simple, with ACLs in the users`,
    );
  field.at('supportsAdminApi').take();
  const superUsers = field
    .at('superUsers')
    .items()
    .map((user) => user.requiredText());
  field.requireAllRead();
  return present({ authorization: true, superUsers: [...new Set(superUsers)] });
}

function checkRack(result: ConversionResult, rack: SourceField): void {
  if (!rack.exists) return;
  rack.at('type').take();
  const key = rack.at('topologyKey').text();
  if (key === hostLabel) result.drop(rack, 'brokers prefer separate nodes, and their racks are the zones');
  else if (key !== zoneLabel && key !== 'failure-domain.beta.kubernetes.io/zone')
    throw new UnconvertibleError(
      rack,
      `Caudal spreads replicas only by ${zoneLabel}, so one rack could get all copies`,
    );
}

const noJvm = 'Caudal has no JVM';
const ownMetrics = 'brokers serve their own metrics for Prometheus';

/** Hints for fields without a counterpart. A field that is not here is reported too. */
const hints: Readonly<Record<string, string>> = {
  'kafka.version': 'brokers run the version of the operator',
  'kafka.metadataVersion': 'a new cluster starts with the current feature levels',
  'kafka.image': 'brokers run the image of the operator',
  'kafka.jvmOptions': noJvm,
  'kafka.jmxOptions': noJvm,
  'kafka.metricsConfig': ownMetrics,
  'kafka.tieredStorage': 'all records stay on the volumes until you set spec.bucket',
  'kafka.template.podDisruptionBudget':
    'the operator allows one eviction at a time, and none that a partition cannot afford',
  kafkaExporter: ownMetrics,
  zookeeper: 'Caudal needs no ZooKeeper',
  cruiseControl: 'the brokers balance their replicas themselves',
  maintenanceTimeWindows: 'new certificates need no restart; see spec.updateWindows for updates',
};

function convertBrokers(
  result: ConversionResult,
  pools: readonly ConversionResult[],
  labels: Values,
): Values {
  const { root } = result.source;
  const kafka = root.at('spec', 'kafka');
  const deleteClaims = pools.flatMap((pool) => {
    const converted = pool.attempt('this pool', () => convertPool(pool, { labels }));
    if (converted === undefined) throw new UnconvertibleError(root, `needs its pool ${pool.source.name}`);
    return converted.deleteClaims;
  });
  const hasPools = pools.some(({ resource }) => resource !== undefined);
  if (hasPools) for (const name of ['replicas', 'storage']) result.drop(kafka.at(name), 'the pools decide');
  else if (!kafka.at('replicas').exists)
    throw new UnconvertibleError(root, 'has no brokers; convert it together with its KafkaNodePools');
  const own = hasPools ? undefined : convertStorage(result, kafka.at('storage'));
  const deletions = [...deleteClaims, ...(own?.deleteClaims ?? [])].map((field) => field.flag() === true);
  if (deletions.includes(true) && deletions.includes(false))
    result.note(root, 'all volumes are retained, because only some have deleteClaim: true');
  return {
    replicas: hasPools ? 0 : requiredReplicas(kafka),
    storage: present({
      ...own?.volume,
      ...convertClaimMarks(result, kafka.at('template', 'persistentVolumeClaim', 'metadata')),
      deletionPolicy: deletions.includes(true) && !deletions.includes(false) ? 'Delete' : undefined,
    }),
    resources: convertResources(kafka.at('resources')),
    template: convertPodTemplate(result, kafka.at('template'), labels),
  };
}

function watchedNamespace(result: ConversionResult, operator: string): string | undefined {
  const { root, namespace } = result.source;
  const field = root.at('spec', 'entityOperator', operator, 'watchedNamespace');
  const watched = field.text();
  if (!watched || watched === namespace) return undefined;
  if (namespace !== undefined) return watched;
  result.drop(field, 'it needs metadata.namespace of the Kafka');
  return undefined;
}

export function convertCluster(
  result: ConversionResult,
  pools: readonly ConversionResult[],
  hasHostRules: boolean,
  hasBudgetsOff: boolean,
): ConvertedCluster {
  const { source } = result;
  const metadata = convertMetadata(result);
  const spec = source.root.at('spec');
  const kafka = spec.at('kafka');
  result.moved(kafka, 'spec');
  result.moved(kafka.at('authorization'), 'spec', 'security');
  for (const name of ['kraft', 'node-pools']) annotationOf(source, name).take();
  const templates = [kafka.at('template'), ...pools.map(templateOf)];
  // The listeners come before the pools, because they read the annotations of Services in the templates of the pools.
  const { listeners, settings, oidc } = convertListeners(result, { kafka, templates, hasHostRules });
  const brokers = convertBrokers(result, pools, labelsIn(metadata));
  const security = convertAuthorization(kafka.at('authorization'));
  if (kafka.at('quotas').exists)
    throw new UnconvertibleError(
      kafka.at('quotas'),
      'a BrokerCluster has no default quotas; remove this field, and run `caudal quota set --default-user` before clients connect',
    );
  checkRack(result, kafka.at('rack'));
  const config = { ...settings, ...brokerSettings(result, kafka.at('config'), listeners) };
  const watched = {
    KafkaTopic: watchedNamespace(result, 'topicOperator'),
    KafkaUser: watchedNamespace(result, 'userOperator'),
  };
  const secretPrefix = spec.at('entityOperator', 'userOperator', 'secretPrefix').text() ?? '';
  reportAuthorities(result, spec);
  for (const [path, hint] of Object.entries(hints))
    result.drop(
      path.split('.').reduce((field, key) => field.at(key), spec),
      hint,
    );
  result.finish(brokerClusterKind, metadata, {
    ...brokers,
    listeners,
    ...ipFamiliesIn(kafka.at('template', 'bootstrapService')),
    security: oidc === undefined ? security : { ...security, oidc },
    config,
    allowedNamespaces: watched.KafkaTopic && [watched.KafkaTopic],
    userNamespaces: watched.KafkaUser && [{ namespace: watched.KafkaUser, userNames: ['*'] }],
    podDisruptionBudget: hasBudgetsOff ? false : undefined,
    paused: isPaused(source) || undefined,
  });
  return {
    name: source.name,
    namespace: source.namespace,
    watched,
    hasAuthorization: security !== undefined,
    authentications: listeners.map(({ authentication }) => authentication),
    defaultPartitions: Number(config['num.partitions'] ?? 1),
    secretPrefix,
  };
}

function templateOf({ source }: ConversionResult): SourceField {
  return source.root.at('spec', 'template');
}
