// OpenTofu manages a topic through Mongey's Terraform provider for Kafka. That provider compares all overrides of the topic with its
// file, and writes them with AlterConfigs. It must neither see nor remove the state that Caudal stores in settings.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';

import { alterTopicConfigs, describeTopicConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { ownClient } from '../../support/own-client.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { condaProgram, skipWithoutConda } from '../../support/programs/conda-package.ts';
import { buildPublishedGo } from '../../support/programs/go.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const skip = (await skipWithout('go')) || (await skipWithoutConda('opentofu'));

const tofuVersion = '1.11.5';
const providerModule = 'github.com/Mongey/terraform-provider-kafka@v0.13.1';
const providerName = 'Mongey/kafka';
const topic = 'orders';

describe('OpenTofu manages a topic', { skip }, () => {
  let program: string;
  let folder: string;
  let caudal: CaudalCluster;
  let client: Cluster;

  before(async () => {
    program = await condaProgram('opentofu', tofuVersion, 'tofu');
    const provider = await buildPublishedGo('terraform-provider-kafka', providerModule);
    folder = await temporaryFolder('terraform');
    // With this override, OpenTofu needs no `init`, and asks no registry.
    const override = `dev_overrides {\n"${providerName}" = "${dirname(provider)}"\n}`;
    await writeFile(join(folder, 'tofurc'), `provider_installation {\n${override}\n}\n`);
    caudal = await CaudalCluster.start(3);
    client = ownClient(caudal.bootstrap);
  });
  after(async () => {
    client.close();
    await caudal.remove();
    await removeFolder(folder);
  });

  async function tofu(...words: readonly string[]): Promise<string> {
    const options = { cwd: folder, env: { TF_CLI_CONFIG_FILE: join(folder, 'tofurc') }, timeoutMs: 300_000 };
    return (await mustRun(program, [...words, '-no-color', '-input=false'], options)).stdout.toString();
  }

  async function apply(partitions: number, retentionMs: number): Promise<void> {
    const config = { 'caudal.ordering': 'strict', 'retention.ms': String(retentionMs) };
    const file = {
      terraform: { required_providers: { kafka: { source: providerName } } },
      provider: { kafka: { bootstrap_servers: caudal.bootstrap.split(','), tls_enabled: false } },
      resource: { kafka_topic: { [topic]: { name: topic, partitions, replication_factor: 3, config } } },
    };
    await writeFile(join(folder, 'main.tf.json'), JSON.stringify(file));
    assert.match(await tofu('apply', '-auto-approve'), /Resources: (1 added, 0|0 added, 1) changed/);
  }

  const assertNoChanges = async (): Promise<void> => assert.match(await tofu('plan'), /No changes\./);

  async function settingOf(name: string): Promise<string | null | undefined> {
    const entries = (await describeTopicConfigs(client, [topic])).get(topic);
    return entries?.find((entry) => entry.name === name)?.value;
  }

  test('its second run finds no change', async () => {
    await apply(2, 3_600_000);
    await assertNoChanges();
  });

  test('it finds none after a growth with strict ordering', async () => {
    await apply(4, 3_600_000);
    assert.match(String(await settingOf('caudal.ordering.barrier')), /:2:4$/);
    await assertNoChanges();
  });

  test('it changes a setting, and keeps the state of the cluster', async () => {
    const factor = 'caudal.replication.factor';
    await alterTopicConfigs(client, topic, { set: new Map([[factor, '3']]), remove: [] });
    await apply(4, 7_200_000);
    await until('the retention has changed', async () => (await settingOf('retention.ms')) === '7200000');
    assert.equal(await settingOf(factor), '3');
    assert.match(String(await settingOf('caudal.ordering.barrier')), /:2:4$/);
    await assertNoChanges();
  });
});
