// Changes of the broker configuration at runtime. DescribeConfigs reports correctly which keys are read-only, and new connection
// limits apply immediately.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { brokerConfigs } from '../../../broker/core/config/config-tables.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
  type DescribeConfigsResponseConfig,
} from '../../../common/protocol/generated/describe-configs.ts';
import {
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
} from '../../../common/protocol/generated/incremental-alter-configs.ts';
import { WireClient } from '../../support/wire/client.ts';
import { BrokerCommand } from '../../support/brokers/broker-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'caudal-altered-'));
let broker: BrokerCommand;
let client: WireClient;

before(async () => {
  broker = await BrokerCommand.start({ dataDir: join(folder, 'data') });
  client = await WireClient.connect(broker.address('kafka'));
});
after(async () => {
  await client.close();
  broker.child.kill('SIGKILL');
  await broker.ended;
  rmSync(folder, { recursive: true, force: true });
});

async function described(): Promise<DescribeConfigsResponseConfig[]> {
  const request = describeConfigsRequest({
    resources: [{ resourceType: 4, resourceName: '1', configurationKeys: null }],
  });
  const { results } = await client.connection.request(describeConfigsApi, 4, request);
  return results[0]!.configs;
}

/** Returns the name and the message of the error. A null `value` resets the key to its default. */
async function alter(
  name: string,
  value: string | null,
  validateOnly = false,
): Promise<readonly [string, string]> {
  const configs = [{ name, configOperation: value === null ? 1 : 0, value }];
  const request = incrementalAlterConfigsRequest({
    resources: [{ resourceType: 4, resourceName: '1', configs }],
    validateOnly,
  });
  const { responses } = await client.connection.request(incrementalAlterConfigsApi, 1, request);
  const { errorCode, errorMessage } = responses[0]!;
  return [errorName(errorCode), errorMessage ?? ''];
}

test('DescribeConfigs reports a key as read-only if and only if the broker rejects its change', async () => {
  const shown = await described();
  assert.deepEqual(new Set(shown.map(({ name }) => name)), new Set(brokerConfigs.keys()));
  for (const { name, value, readOnly } of shown) {
    const addresses = 'PLAINTEXT://a.example:1';
    // A dynamic key without a value has no valid example, so the test resets it.
    const example = name === 'advertised.listeners' ? addresses : (value ?? (readOnly ? '1' : null));
    const [error, words] = await alter(name, example, true);
    assert.equal(error, readOnly ? 'INVALID_REQUEST' : 'NONE', `${name}: ${words}`);
    if (readOnly) assert.equal(words, `Cannot update these configs dynamically: [${name}]`);
  }
});

const canConnect = (): Promise<boolean> =>
  WireClient.connect(broker.address('kafka')).then(
    async (other) => {
      const answered = await other.createTopic('any').then(
        () => true,
        (error: Error) => error.message.includes('TOPIC_ALREADY_EXISTS'),
      );
      await other.close();
      return answered;
    },
    () => false,
  );

for (const [name, value] of [
  ['max.connections', '1'],
  ['max.connections.per.ip', '1'],
  ['max.connections.per.ip.overrides', '127.0.0.1:1'],
] as const)
  test(`a change of ${name} applies immediately`, async () => {
    assert.equal(await canConnect(), true);
    assert.deepEqual(await alter(name, value), ['NONE', '']);
    assert.equal(await canConnect(), false, 'the existing connection must use up the limit');
    assert.deepEqual(await alter(name, null), ['NONE', '']);
    assert.equal(await canConnect(), true);
  });
