/**
 * Every setting of Apache Kafka 4.4, each with a value that is not its default. Topic settings go through CreateTopics and
 * IncrementalAlterConfigs, broker settings through a start and IncrementalAlterConfigs. DescribeConfigs must return each one.
 *
 * Only security settings that Caudal does not have yet may be refused, because their users would rely on them. Refusing a topic
 * setting could lose records: tools log a warning and continue, and the first record creates the topic with the defaults of the
 * broker.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { configTypeCode, type ConfigType } from '../../../broker/core/config/config-definition.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { createTopicsApi, createTopicsRequest } from '../../../common/protocol/generated/create-topics.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
  type DescribeConfigsResponseConfig,
} from '../../../common/protocol/generated/describe-configs.ts';
import {
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
} from '../../../common/protocol/generated/incremental-alter-configs.ts';
import { settingsProblems } from '../../../broker/process/settings.ts';
import { createTopicsRoute } from '../../../broker/server/api/topics/create-topics.ts';
import { describeConfigsRoute } from '../../../broker/server/api/configs/describe-configs.ts';
import { incrementalAlterConfigsRoute } from '../../../broker/server/api/configs/incremental-alter-configs.ts';
import { kinds } from '../../../operator/api/v1alpha1/kinds.ts';
import { admit } from '../../../operator/admission.ts';
import { adminFixture, ask, createTopics, type AdminFixture } from './admin-fixture.ts';

interface KafkaSetting {
  readonly name: string;
  readonly type: ConfigType;
  readonly default: string | null;
  readonly valid: string | null;
  readonly scope?: 'read-only' | 'per-broker' | 'cluster-wide';
}

const factsUrl = new URL('../../clients/golden/kafka-4.4-configs.json', import.meta.url);
const facts = JSON.parse(readFileSync(factsUrl, 'utf8')) as { topic: KafkaSetting[]; broker: KafkaSetting[] };

const topic = 2;
const broker = 4;

/** Settings for security and policies that Caudal does not have yet. */
const securitySettings =
  /^(sasl\.oauthbearer\.assertion|delegation\.token)\.|^(security\.providers|ssl\.(engine|provider))|^(client\.quota\.callback|principal\.builder|(create\.topic|alter\.config)\.policy)\.class/;
/** Settings of the metadata quorum. */
const quorumSettings = /^(controller\.|process\.roles$)/;

/** Values for settings that depend on others or have a format of their own. */
const chosen: Readonly<Record<string, string>> = {
  'advertised.listeners': 'PLAINTEXT://a.example:1',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'cleanup.policy': 'compact',
  'group.consumer.assignment.interval.ms': '2000',
  'group.consumer.assignors': 'range',
  'group.consumer.max.assignment.interval.ms': '14000',
  'group.consumer.max.heartbeat.interval.ms': '14000',
  'group.consumer.max.session.timeout.ms': '59000',
  'group.consumer.min.heartbeat.interval.ms': '4000',
  'group.consumer.min.session.timeout.ms': '44000',
  'group.consumer.heartbeat.interval.ms': '6000',
  'group.consumer.session.timeout.ms': '46000',
  'inter.broker.listener.name': 'PLAINTEXT',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT',
  listeners: 'PLAINTEXT://:1',
  'security.inter.broker.protocol': 'PLAINTEXT',
  'log.roll.ms': '1',
  'max.connections.per.ip.overrides': '127.0.0.1:1',
};

/** A valid value that is not the default. */
function otherValue({ name, type, default: given, valid }: KafkaSetting): string {
  const own = chosen[name];
  if (own !== undefined) return own;
  if (valid?.startsWith('[partitionId]') === true) return '*';
  if (type === 'double') return '0.25';
  const [, min, max] = /^\[(-?[\d.]+),\.\.\.(?:,(-?[\d.]+))?\]/.exec(valid ?? '') ?? [];
  if (min !== undefined) {
    const next = String(BigInt(min) + 1n);
    return [min, max, next].find((value) => value !== undefined && Number(value) !== Number(given))!;
  }
  const choices = /\[(.*)\]$/.exec(valid ?? '')?.[1]?.split(', ');
  if (choices !== undefined) return choices.find((choice) => choice !== given)!;
  if (type === 'boolean') return String(given !== 'true');
  if (!['int', 'long', 'short'].includes(type)) return 'other';
  return Number.isSafeInteger(Number(given)) ? String(Number(given) + 1) : '1';
}

async function alter(fixture: AdminFixture, resource: [number, string], fact: KafkaSetting): Promise<string> {
  const configs = [{ name: fact.name, configOperation: 0, value: otherValue(fact) }];
  const [resourceType, resourceName] = resource;
  const request = incrementalAlterConfigsRequest({ resources: [{ resourceType, resourceName, configs }] });
  const answer = await ask(incrementalAlterConfigsRoute(fixture), incrementalAlterConfigsApi, request);
  const { errorCode, errorMessage } = answer.responses[0]!;
  return `${errorName(errorCode)} ${errorMessage ?? ''}`.trim();
}

async function described(
  fixture: AdminFixture,
  [resourceType, resourceName]: [number, string],
): Promise<ReadonlyMap<string, DescribeConfigsResponseConfig>> {
  const request = describeConfigsRequest({
    resources: [{ resourceType, resourceName, configurationKeys: null }],
  });
  const answer = await ask(describeConfigsRoute(fixture), describeConfigsApi, request);
  return new Map(answer.results[0]!.configs.map((config) => [config.name, config]));
}

/** DescribeConfigs returns the value that was set, and Kafka's type. */
function assertDescribed(
  config: DescribeConfigsResponseConfig | undefined,
  fact: KafkaSetting,
  expected = otherValue(fact),
): void {
  assert.ok(config !== undefined, `${fact.name} is not described`);
  const value = fact.type === 'password' ? null : expected;
  assert.deepEqual([fact.name, config.value], [fact.name, value]);
  assert.equal(config.configType, configTypeCode[fact.type], `type of ${fact.name}`);
}

/** Lists all refusals in one failure. */
const assertNone = (refused: readonly string[]): void => assert.deepEqual(refused, []);

test('CreateTopics accepts every topic setting of Kafka, and DescribeConfigs returns it', async () => {
  const fixture = await adminFixture();
  const refused: string[] = [];
  for (const fact of facts.topic) {
    const configs = [{ name: fact.name, value: otherValue(fact) }];
    const topics = [{ name: fact.name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }];
    const answer = await ask(createTopicsRoute(fixture), createTopicsApi, createTopicsRequest({ topics }));
    const { errorCode, errorMessage } = answer.topics[0]!;
    if (errorCode === 0) assertDescribed((await described(fixture, [topic, fact.name])).get(fact.name), fact);
    else refused.push(`${fact.name}: ${errorMessage}`);
  }
  assertNone(refused);
});

test('IncrementalAlterConfigs accepts every topic setting of Kafka, and DescribeConfigs returns it', async () => {
  const fixture = await adminFixture();
  const refused: string[] = [];
  for (const fact of facts.topic) {
    await createTopics(fixture, { [fact.name]: 1 });
    const answer = await alter(fixture, [topic, fact.name], fact);
    if (answer === 'NONE')
      assertDescribed((await described(fixture, [topic, fact.name])).get(fact.name), fact);
    else refused.push(`${fact.name}: ${answer}`);
  }
  assertNone(refused);
});

test('the Topic resource accepts every topic setting of Kafka', () => {
  const config = Object.fromEntries(facts.topic.map((fact) => [fact.name, otherValue(fact)]));
  const kind = kinds.find((one) => one.kind === 'Topic')!;
  const manifest = {
    apiVersion: 'caudal.dev/v1alpha1',
    kind: 'Topic',
    metadata: { name: 'orders', namespace: 'shop' },
    spec: { clusterRef: { name: 'main' }, config },
  };
  assertNone(admit(kind, manifest).errors);
});

test('a broker starts with every setting of Kafka except security settings, and DescribeConfigs returns it', async () => {
  const accepted = facts.broker.filter(
    ({ name }) => !securitySettings.test(name) && !quorumSettings.test(name),
  );
  assertNone(accepted.flatMap((fact) => settingsProblems({ [fact.name]: otherValue(fact) })));
  const staticConfigs = Object.fromEntries(accepted.map((fact) => [fact.name, otherValue(fact)]));
  const returned = await described(await adminFixture({ staticConfigs }), [broker, '1']);
  for (const fact of accepted) assertDescribed(returned.get(fact.name), fact);
});

test('IncrementalAlterConfigs accepts every broker setting that Kafka can alter, and refuses read-only ones', async () => {
  const fixture = await adminFixture();
  const refused: string[] = [];
  for (const fact of facts.broker) {
    if (securitySettings.test(fact.name) || quorumSettings.test(fact.name)) continue;
    const answer = await alter(fixture, [broker, '1'], fact);
    const returned = (await described(fixture, [broker, '1'])).get(fact.name);
    if (returned?.readOnly === true || fact.name === 'config.providers')
      assert.match(answer, /^INVALID_REQUEST Cannot update these configs dynamically/);
    else if (answer === 'NONE') assertDescribed(returned, fact);
    else refused.push(`${fact.name}: ${answer}`);
  }
  assertNone(refused);
});

test('a security setting is refused with the reason; its default and an empty value are accepted', () => {
  const refused = facts.broker.filter(({ name }) => securitySettings.test(name));
  assert.notEqual(refused.length, 0);
  for (const fact of refused) {
    const [refusal, ...others] = settingsProblems({ [fact.name]: otherValue(fact) });
    assert.match(refusal ?? '', /Not supported by Caudal: (.*not served yet|Caudal loads no Java classes)$/);
    assertNone(others);
    const harmless = fact.default ?? (fact.type === 'int' ? undefined : '');
    if (harmless !== undefined) assertNone(settingsProblems({ [fact.name]: harmless }));
  }
});
