// Classifies the keys in a broker's start-up settings that Caudal does not know. Files for Kafka have many: those of other products, and
// Kafka's internal and removed ones. Such a key is left out with a warning, unless it asks for a security feature.

import { nearestName } from '../../../common/base/text/nearest-name.ts';

/** Kafka reads these keys, but does not document them. */
const internalKeys = `
  controller.performance.always.log.threshold.ms controller.performance.sample.period.ms log.initial.task.delay.ms
  producer.id.expiration.check.interval.ms server.max.startup.time.ms unclean.leader.election.interval.ms
  unstable.api.versions.enable unstable.feature.versions.enable unstable.metadata.versions.enable
  group.consumer.regex.refresh.interval.ms group.coordinator.new.enable group.share.enable group.share.persister.class.name
  group.share.initialize.retry.interval.ms share.coordinator.cold.partition.snapshot.interval.ms
  share.coordinator.state.topic.prune.interval.ms metadata.log.segment.min.bytes remote.log.manager.task.retry.backoff.ms
  remote.log.manager.task.retry.backoff.max.ms remote.log.manager.task.retry.jitter remote.log.index.file.cache.ttl.ms
  group.consumer.assignor.offload.enable group.share.assignor.offload.enable group.streams.assignor.offload.enable
  group.streams.task.offset.interval.ms group.streams.min.task.offset.interval.ms group.streams.num.warmup.replicas
  group.streams.max.warmup.replicas group.streams.acceptable.recovery.lag group.share.dlq.manager.class.name`;

/** Kafka 4 no longer reads these keys. */
const removedKeys = `
  advertised.host.name advertised.port host.name port broker.id.generation.enable reserved.broker.max.id
  control.plane.listener.name controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms
  controller.message.queue.size inter.broker.protocol.version leader.imbalance.per.broker.percentage
  log.message.format.version log.message.timestamp.difference.max.ms
  offsets.commit.required.acks auto.include.jmx.reporter quota.consumer.default quota.producer.default
  replica.lag.max.messages group.share.max.groups log.cleanup.interval.mins`;

/** Many files for brokers have these keys of clients, which Kafka ignores. */
const clientKeys = `
  acks auto.offset.reset batch.size bootstrap.servers buffer.memory client.id enable.auto.commit enable.idempotence
  fetch.message.max.bytes group.id linger.ms max.message.bytes max.partition.fetch.bytes max.poll.interval.ms
  max.poll.records max.request.size retries sasl.mechanism security.protocol session.timeout.ms
  delivery.timeout.ms fetch.max.wait.ms fetch.min.bytes heartbeat.interval.ms transaction.timeout.ms`;

/** The scripts of container images leave these keys in the files that they write. */
const scriptKeys = `
  ssl.keystore.filename ssl.keystore.credentials ssl.key.credentials ssl.truststore.filename ssl.truststore.credentials`;

const knownKeys: ReadonlySet<string> = new Set(
  `${internalKeys}${removedKeys}${clientKeys}${scriptKeys}`.trim().split(/\s+/),
);

/** Parts that Caudal does not run. Their `ssl` and `sasl` keys secure the connections of that part, not those of the broker. */
const otherParts =
  /^(zookeeper|password\.encoder|internal|log4j|jmx|metrics\.jmx|rest|kafka\.rest|cruise\.control|rsm\.config|rlmm\.config|confluent\.(metrics|support|license|balancer|telemetry|tier|reporters|http\.server|schema\.registry|basic\.auth|security\.event\.logger\.exporter|monitoring|cluster\.link))\./;

const otherProducts = /^(confluent|strimzi|aiven|automq|redpanda|cloudera)\./;

/** Access control, audit logs, encryption, and checks of records. */
const protection =
  /(^|\.)(authori[sz](er|ation)|acls?|rbac|ldap|ranger|fips|audit|encryption|multitenant|crl|ocsp|revocation|client\.auth|policy\.class|schema\.validation|delegation\.token|metadata\.server|security\.event\.(router|logger(\.authentication)?\.enable))(\.|$)|^broker\.users$|^listener\.name\..*(ssl|sasl|reauth)/;

/** If one of these keys is misspelled, the broker starts without the protection. */
const protectingKeys = [
  'authorizer.class.name',
  'ssl.client.auth',
  'ssl.enabled.protocols',
  'ssl.cipher.suites',
  'listener.security.protocol.map',
  'security.inter.broker.protocol',
  'connections.max.reauth.ms',
  'principal.builder.class',
  'create.topic.policy.class.name',
  'alter.config.policy.class.name',
];

const mayProtect = (key: string, text: string): boolean =>
  !/^(false|none|)$/i.test(text.trim()) && !knownKeys.has(key) && !otherParts.test(key);

/** True if the broker would be less protected without this unknown key than its administrator expects. */
export const asksForProtection = (key: string, text: string): boolean =>
  mayProtect(key, text) && (protection.test(key) || nearestName(key, protectingKeys) !== undefined);

/** In the environment, such keys are often those of clients. In the settings of a broker, they can only mean its own security. */
export const isAboutSecurity = (key: string, text: string): boolean =>
  mayProtect(key, text) && /(^|\.)(ssl|tls|sasl|security|auth|authentication)(\.|$)/.test(key);

/** True for an unknown key that Kafka or another product has. So it is no typo, however similar it is to a setting. */
export const isForeignKey = (key: string): boolean =>
  knownKeys.has(key) || otherParts.test(key) || otherProducts.test(key);
