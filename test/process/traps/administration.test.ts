// Requests of administrators that concern one broker, on Caudal and Apache Kafka: log levels, settings without effect, log folders.
// Also details of responses that the test suites of clients compare exactly.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configResourceType } from '../../../broker/core/metadata/configs.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { alterClientQuotasApi } from '../../../common/protocol/generated/alter-client-quotas.ts';
import { alterConfigsApi } from '../../../common/protocol/generated/alter-configs.ts';
import { alterReplicaLogDirsApi } from '../../../common/protocol/generated/alter-replica-log-dirs.ts';
import { describeClientQuotasApi } from '../../../common/protocol/generated/describe-client-quotas.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
  type DescribeConfigsResponseResult,
} from '../../../common/protocol/generated/describe-configs.ts';
import { describeLogDirsApi } from '../../../common/protocol/generated/describe-log-dirs.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import { incrementalAlterConfigsApi } from '../../../common/protocol/generated/incremental-alter-configs.ts';
import { listConfigResourcesApi } from '../../../common/protocol/generated/list-config-resources.ts';
import type { WireClient } from '../../support/wire/client.ts';
import { brokerOfFile, eventually } from '../../support/brokers/peer-fixture.ts';

const fixture = brokerOfFile({ 'node.id': '1' });
const connection = (): WireClient['connection'] => fixture().client.connection;
const { topic, broker, brokerLogger } = configResourceType;
const set = 0;
const remove = 1;
const append = 2;
const subtract = 3;

type Change = readonly [name: string, operation: number, value: string | null];
type Resource = readonly [type: number, name: string, ...changes: Change[]];

/** Returns the error of each resource, sorted by type. */
async function alter(given: readonly Resource[], validateOnly = false): Promise<string[]> {
  const resources = given.map(([resourceType, resourceName, ...changes]) => ({
    resourceType,
    resourceName,
    configs: changes.map(([name, configOperation, value]) => ({ name, configOperation, value })),
  }));
  const { responses } = await connection().request(incrementalAlterConfigsApi, 1, {
    resources,
    validateOnly,
  });
  return responses.toSorted((a, b) => a.resourceType - b.resourceType).map((one) => errorName(one.errorCode));
}

async function replace(
  resourceType: number,
  resourceName: string,
  values: Readonly<Record<string, string>>,
): Promise<string> {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value }));
  const request = { resources: [{ resourceType, resourceName, configs }], validateOnly: false };
  return errorName((await connection().request(alterConfigsApi, 2, request)).responses[0]!.errorCode);
}

async function described(
  resourceType: number,
  resourceName: string,
  ...configurationKeys: string[]
): Promise<DescribeConfigsResponseResult> {
  const resources = [{ resourceType, resourceName, configurationKeys }];
  const request = describeConfigsRequest({ resources, includeSynonyms: true });
  return (await connection().request(describeConfigsApi, 4, request)).results[0]!;
}

const rootLevel = async (): Promise<unknown> =>
  (await described(brokerLogger, '1', 'root')).configs[0]?.value;

test('the root logger of a broker is listed, and is described with each level that is set', async () => {
  const listed = await connection().request(listConfigResourcesApi, 1, { resourceTypes: [brokerLogger] });
  assert.deepEqual(listed.configResources, [{ resourceName: '1', resourceType: brokerLogger }]);
  for (const value of ['TRACE', 'DEBUG', 'INFO', 'FATAL', 'ERROR', 'WARN']) {
    assert.deepEqual(await alter([[brokerLogger, '1', ['root', set, value]]]), ['NONE']);
    assert.deepEqual((await described(brokerLogger, '1', 'root', 'other')).configs, [
      {
        name: 'root',
        value,
        readOnly: false,
        configSource: 6,
        isSensitive: false,
        synonyms: [],
        configType: 0,
        documentation: '',
      },
    ]);
  }
});

test('a log level stays after a refused change, and after one that only validates', async () => {
  await alter([[brokerLogger, '1', ['root', set, 'WARN']]]);
  const valid: Change = ['root', set, 'ERROR'];
  const refusals: readonly (readonly [code: string, node: string, ...changes: Change[]])[] = [
    ['INVALID_CONFIG', '1', ['root', set, 'error']],
    ['INVALID_CONFIG', '1', ['root', set, 'OFF']],
    ['INVALID_CONFIG', '1', valid, ['no.such.logger', set, 'ERROR']],
    ['INVALID_CONFIG', '1', ['no.such.logger', remove, null]],
    ['INVALID_REQUEST', '1', ['root', remove, null]],
    ['INVALID_REQUEST', '1', ['root', append, 'ERROR']],
    ['INVALID_REQUEST', '1', ['root', subtract, 'ERROR']],
    ['INVALID_REQUEST', '1', ['root', 9, 'ERROR']],
    ['INVALID_REQUEST', '1', ['root', set, null]],
    ['INVALID_REQUEST', '1', valid, ['root', set, 'INFO']],
    ['INVALID_REQUEST', '2', valid],
    ['INVALID_REQUEST', '', valid],
  ];
  for (const [code, ...resource] of refusals)
    assert.deepEqual(await alter([[brokerLogger, ...resource]]), [code], JSON.stringify(resource));
  const resource: Resource = [brokerLogger, '1', valid];
  assert.deepEqual(await alter([resource, resource]), ['INVALID_REQUEST', 'INVALID_REQUEST']);
  assert.deepEqual(await alter([resource], true), ['NONE']);
  assert.equal(await replace(brokerLogger, '1', { root: 'ERROR' }), 'INVALID_REQUEST');
  assert.equal(await rootLevel(), 'WARN');
  for (const node of ['', '2', 'one'])
    assert.equal(errorName((await described(brokerLogger, node)).errorCode), 'INVALID_REQUEST');
});

test('one request changes a log level and a topic', async () => {
  const name = await fixture().topic();
  const resources: Resource[] = [
    [brokerLogger, '1', ['root', set, 'ERROR']],
    [topic, name, ['retention.ms', set, '99000']],
  ];
  assert.deepEqual(await alter(resources), ['NONE', 'NONE']);
  assert.equal(await rootLevel(), 'ERROR');
  await eventually(
    () => described(topic, name, 'retention.ms'),
    ({ configs }) => configs[0]?.value === '99000',
  );
});

test('an unknown setting of a broker is stored, is described as sensitive, and can be deleted', async () => {
  const name = 'no.such.key';
  for (const [node, source] of [
    ['1', 2],
    ['', 3],
  ] as const) {
    const untilCount = (count: number): Promise<DescribeConfigsResponseResult> =>
      eventually(
        () => described(broker, node, name),
        ({ configs }) => configs.length === count,
      );
    if (node === '1') assert.equal(await replace(broker, node, { [name]: 'secret' }), 'NONE');
    else assert.deepEqual(await alter([[broker, node, [name, set, 'secret']]]), ['NONE']);
    assert.deepEqual((await untilCount(1)).configs, [
      {
        name,
        value: null,
        readOnly: true,
        configSource: source,
        isSensitive: true,
        synonyms: [{ name, value: null, source }],
        configType: 0,
        documentation: null,
      },
    ]);
    assert.deepEqual(await alter([[broker, node, [name, remove, null]]]), ['NONE']);
    await untilCount(0);
  }
});

test('a setting of Kerberos is stored for a broker that has no listener with Kerberos', async () => {
  const name = 'sasl.kerberos.min.time.before.relogin';
  assert.equal(await replace(broker, '1', { [name]: '58000' }), 'NONE');
  await eventually(
    () => described(broker, '1', name),
    ({ configs }) => configs[0]?.value === '58000',
  );
});

test('AlterReplicaLogDirs accepts the present folder, and returns LOG_DIR_NOT_FOUND for another', async () => {
  const name = await fixture().topic();
  const { logDir } = (await connection().request(describeLogDirsApi, 2, { topics: [] })).results[0]!;
  for (const version of [1, 2]) {
    const move = async (partitions: number[], ...paths: string[]): Promise<string[]> => {
      const dirs = paths.map((path) => ({ path, topics: [{ name, partitions }] }));
      const { results } = await connection().request(alterReplicaLogDirsApi, version, { dirs });
      return results.flatMap((one) => one.partitions.map(({ errorCode }) => errorName(errorCode)));
    };
    assert.deepEqual(await move([0], logDir), ['NONE']);
    assert.deepEqual(await move([7], logDir), ['UNKNOWN_TOPIC_OR_PARTITION']);
    assert.deepEqual(await move([-1], logDir), ['UNKNOWN_TOPIC_OR_PARTITION']);
    assert.deepEqual(await move([0, 7], '/other'), ['LOG_DIR_NOT_FOUND', 'LOG_DIR_NOT_FOUND']);
    assert.deepEqual(await move([0], logDir, '/other'), ['LOG_DIR_NOT_FOUND']);
  }
});

test('a quota has the client id before the user, and its values in the order consumer, request, producer', async () => {
  const entity = [
    { entityType: 'client-id', entityName: 'till' },
    { entityType: 'user', entityName: 'ada' },
  ];
  const values = ['consumer_byte_rate', 'request_percentage', 'producer_byte_rate'].map((key) => ({
    key,
    value: 1000,
  }));
  const ops = values.toReversed().map((one) => ({ ...one, remove: false }));
  const request = { entries: [{ entity: entity.toReversed(), ops }], validateOnly: false };
  const altered = await connection().request(alterClientQuotasApi, 1, request);
  assert.deepEqual(altered.entries, [{ errorCode: 0, errorMessage: null, entity }]);
  const { entries } = await eventually(
    () => connection().request(describeClientQuotasApi, 1, { components: [], strict: false }),
    (response) => response.entries?.[0]?.values.length === values.length,
  );
  assert.deepEqual(entries, [{ entity, values }]);
});

test('a successful FindCoordinator has the message NONE up to version 3, and an empty one from version 4', async () => {
  await fixture().client.untilCoordinated('g');
  for (const version of [1, 2, 3]) {
    const response = await connection().request(
      findCoordinatorApi,
      version,
      findCoordinatorRequest({ key: 'g' }),
    );
    assert.deepEqual([response.errorCode, response.errorMessage], [0, 'NONE']);
  }
  const request = findCoordinatorRequest({ coordinatorKeys: ['g'] });
  const [first] = (await connection().request(findCoordinatorApi, 4, request)).coordinators;
  assert.deepEqual([first?.errorCode, first?.errorMessage], [0, '']);
});

test('a broker describes its id under the older name too, and its roles', async () => {
  const { configs } = await described(broker, '1', 'broker.id', 'process.roles');
  assert.deepEqual(Object.fromEntries(configs.map(({ name, value }) => [name, value])), {
    'broker.id': '1',
    'process.roles': 'broker,controller',
  });
});
