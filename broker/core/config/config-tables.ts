// All configuration definitions by name, and the types of configuration objects that are derived from them.

import { aclOwnerConfigPrefix, isOwnerConfig } from '../../../common/protocol/operator-memory.ts';
import { brokerAccessConfigDefinitions } from './tables/broker-access-configs.ts';
import { brokerBalanceConfigDefinitions } from './tables/broker-balance-configs.ts';
import { brokerBucketConfigDefinitions } from './tables/broker-bucket-configs.ts';
import {
  brokerControllerConfigDefinitions,
  idleControllerConfigDefinitions,
} from './tables/broker-controller-configs.ts';
import { brokerCoordinatorConfigDefinitions } from './tables/broker-coordinator-configs.ts';
import { brokerEndpointConfigDefinitions } from './tables/broker-endpoint-configs.ts';
import { brokerIdleConfigDefinitions } from './tables/broker-no-effect-configs.ts';
import { brokerLogConfigDefinitions } from './tables/broker-log-configs.ts';
import { brokerProtectionConfigDefinitions } from './tables/broker-protection-configs.ts';
import { brokerQuotaConfigDefinitions } from './tables/broker-quota-configs.ts';
import { brokerRegistryConfigDefinitions } from './tables/broker-registry-configs.ts';
import { brokerReplicationConfigDefinitions } from './tables/broker-replication-configs.ts';
import { brokerSaslConfigDefinitions, idleSaslConfigDefinitions } from './tables/broker-sasl-configs.ts';
import { brokerShareConfigDefinitions } from './tables/broker-share-configs.ts';
import { brokerTlsConfigDefinitions, idleTlsConfigDefinitions } from './tables/broker-tls-configs.ts';
import type {
  BrokerConfigDefinition,
  OverridableConfigDefinition,
  TypedConfig,
} from './config-definition.ts';
import { groupConfigDefinitions } from './tables/group-configs.ts';
import { ownTopicConfigDefinitions } from './tables/own-topic-configs.ts';
import { schemaTopicConfigDefinitions } from './tables/schema-topic-configs.ts';
import {
  brokerTelemetryConfigDefinitions,
  subscriptionConfigDefinitions,
} from './tables/telemetry-configs.ts';
import { topicConfigDefinitions } from './tables/topic-configs.ts';

/** Effective configuration of a topic. The field `retentionMs` is `retention.ms`. */
export type TopicConfig = TypedConfig<
  readonly [
    ...typeof ownTopicConfigDefinitions,
    ...typeof schemaTopicConfigDefinitions,
    ...typeof topicConfigDefinitions,
  ]
>;

/** Effective configuration of a broker, without the idle and the protection settings. `logSegmentBytes` is `log.segment.bytes`. */
export type BrokerConfig = TypedConfig<typeof brokerLogConfigDefinitions> &
  TypedConfig<typeof brokerEndpointConfigDefinitions> &
  TypedConfig<typeof brokerAccessConfigDefinitions> &
  TypedConfig<typeof brokerTlsConfigDefinitions> &
  TypedConfig<typeof brokerSaslConfigDefinitions> &
  TypedConfig<typeof brokerCoordinatorConfigDefinitions> &
  TypedConfig<typeof brokerShareConfigDefinitions> &
  TypedConfig<typeof brokerControllerConfigDefinitions> &
  TypedConfig<typeof brokerQuotaConfigDefinitions> &
  TypedConfig<typeof brokerReplicationConfigDefinitions> &
  TypedConfig<typeof brokerBalanceConfigDefinitions> &
  TypedConfig<typeof brokerBucketConfigDefinitions> &
  TypedConfig<typeof brokerTelemetryConfigDefinitions> &
  TypedConfig<typeof brokerRegistryConfigDefinitions>;

/** Effective configuration of a group. `consumerSessionTimeoutMs` is `consumer.session.timeout.ms`. */
export type GroupConfigs = TypedConfig<typeof groupConfigDefinitions>;

export const groupConfigs: ReadonlyMap<string, OverridableConfigDefinition> = new Map(
  groupConfigDefinitions.map((definition): [string, OverridableConfigDefinition] => [
    definition.name,
    definition,
  ]),
);

/** The configurations of a subscription to the metrics of clients. */
export const subscriptionConfigs: ReadonlyMap<string, OverridableConfigDefinition> = new Map(
  subscriptionConfigDefinitions.map((definition): [string, OverridableConfigDefinition] => [
    definition.name,
    definition,
  ]),
);

export const topicConfigs: ReadonlyMap<string, OverridableConfigDefinition> = new Map(
  [...ownTopicConfigDefinitions, ...schemaTopicConfigDefinitions, ...topicConfigDefinitions].map(
    (definition): [string, OverridableConfigDefinition] => [definition.name, definition],
  ),
);

/** The configurations of topics that Apache Kafka 4 refuses. */
export const topicConfigsUnknownToKafka: ReadonlySet<string> = new Set([
  ...[...ownTopicConfigDefinitions, ...schemaTopicConfigDefinitions].map(({ name }) => name),
  'flush.mode',
  'message.downconversion.enable',
]);

export const brokerConfigs: ReadonlyMap<string, BrokerConfigDefinition> = new Map(
  [
    ...brokerLogConfigDefinitions,
    ...brokerEndpointConfigDefinitions,
    ...brokerAccessConfigDefinitions,
    ...brokerTlsConfigDefinitions,
    ...idleTlsConfigDefinitions,
    ...brokerCoordinatorConfigDefinitions,
    ...brokerShareConfigDefinitions,
    ...brokerIdleConfigDefinitions,
    ...brokerProtectionConfigDefinitions,
    ...brokerControllerConfigDefinitions,
    ...brokerQuotaConfigDefinitions,
    ...brokerReplicationConfigDefinitions,
    ...brokerBalanceConfigDefinitions,
    ...brokerBucketConfigDefinitions,
    ...brokerRegistryConfigDefinitions,
    ...brokerTelemetryConfigDefinitions,
    ...idleControllerConfigDefinitions,
    ...brokerSaslConfigDefinitions,
    ...idleSaslConfigDefinitions,
  ].map((definition): [string, BrokerConfigDefinition] => [definition.name, definition]),
);

const withoutField = new Set<BrokerConfigDefinition>([
  ...brokerProtectionConfigDefinitions,
  ...brokerIdleConfigDefinitions,
  ...idleTlsConfigDefinitions,
  ...idleSaslConfigDefinitions,
  ...idleControllerConfigDefinitions,
]);

/** The configurations that are fields of `BrokerConfig`. */
export const brokerFieldConfigs: ReadonlyMap<string, BrokerConfigDefinition> = new Map(
  [...brokerConfigs].filter(([, definition]) => !withoutField.has(definition)),
);

/** Configurations that a listener can override, and those that it can override for one SASL mechanism. */
const perListener =
  /^(ssl\..*|sasl\..*|caudal\.oauthbearer\..*|connections\.max\.reauth\.ms|max\.connections|max\.connection\.creation\.rate|principal\.builder\.class)$/;
const perMechanism =
  /^(?:plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi)\.(sasl\..*|caudal\.oauthbearer\..*|connections\..*)$/i;

/** As in Kafka, DescribeConfigs hides their values. */
const perProvider = /^config\.providers\.[^.]+\.(class$|param\.)/;

const owner: Omit<BrokerConfigDefinition, 'name'> = {
  type: 'string',
  default: null,
  valid: { bytesMax: 4096 },
  importance: 'low',
  scope: 'cluster-wide',
  documentation: 'The resource that manages this user or subject. The Kubernetes operator writes it.',
};

const ownedAcls: Omit<BrokerConfigDefinition, 'name'> = {
  type: 'list',
  default: '',
  importance: 'low',
  scope: 'cluster-wide',
  documentation: 'ACLs of groups that the Kubernetes operator has created.',
};

/** Also knows the configurations of one provider, of one user or subject, and of one listener, such as `listener.name.internal.ssl.client.auth`. */
export function brokerConfigDefinition(name: string): BrokerConfigDefinition | undefined {
  if (name.startsWith(aclOwnerConfigPrefix)) return { ...ownedAcls, name };
  if (isOwnerConfig(name)) return { ...owner, name };
  if (name.startsWith('config.providers.') && perProvider.test(name))
    return {
      name,
      type: 'password',
      default: null,
      importance: 'low',
      scope: 'read-only',
      documentation: '',
    };
  if (!name.startsWith('listener.name.')) return brokerConfigs.get(name);
  const ofListener = /^listener\.name\.[\w-]+\.(.+)$/.exec(name)?.[1] ?? '';
  const general = brokerConfigs.get(perMechanism.exec(ofListener)?.[1] ?? ofListener);
  return general !== undefined && perListener.test(general.name) ? { ...general, name } : undefined;
}

/** Converts `log.retention.ms` to `logRetentionMs`. */
export function fieldName(configName: string): string {
  return configName.replace(/\.(.)/g, (_, letter: string) => letter.toUpperCase());
}
