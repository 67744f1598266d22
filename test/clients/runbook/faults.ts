/** Records, damage and observations that the cases of the runbook share. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Cluster } from '../../../client/cluster.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { eventually, succeed } from './section.ts';

export function skipWithoutMount(): string | false {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-mount-'));
  const canMount = spawnSync('mount', ['-t', 'tmpfs', 'tmpfs', folder]).status === 0;
  if (canMount) spawnSync('umount', [folder]);
  rmdirSync(folder);
  return canMount ? false : 'this process cannot mount a small file system';
}

/** Returns a path that does not exist yet. It is removed after the test. */
export async function newPath(context: TestContext): Promise<string> {
  const folder = await temporaryFolder('runbook');
  context.after(() => removeFolder(folder));
  return join(folder, 'new');
}

export async function withWire<T>(broker: CaudalPeer, work: (client: WireClient) => Promise<T>): Promise<T> {
  const client = await WireClient.connect(broker.bootstrap);
  return work(client).finally(() => client.close());
}

export function withClient<T>(broker: CaudalPeer, work: (cluster: Cluster) => Promise<T>): Promise<T> {
  const cluster = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs, requestTimeoutMs: patienceMs });
  return work(cluster).finally(() => cluster.close());
}

/** Appends each value as a batch of its own to partition 0. The key is the first letter of the value. */
export const append = (broker: CaudalPeer, topic: string, values: readonly string[]): Promise<void> =>
  withWire(broker, async (client) => {
    for (const value of values)
      await client.append(topic, batchOf([record(value, { key: Buffer.from(value[0]!) })]));
  });

export async function newTopic(
  broker: CaudalPeer,
  topic: string,
  values: readonly string[],
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  await withWire(broker, (client) => client.createTopic(topic, { configs }));
  await append(broker, topic, values);
}

export async function valuesOf(broker: CaudalPeer, topic: string): Promise<string[]> {
  return (await succeed(broker, `caudal consume ${topic} --from start --exit`)).split('\n').slice(0, -1);
}

/** Inverts a bit of `text` in the file of this folder that has it. */
export async function corrupt(folder: string, text: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const bytes = await readFile(join(folder, name));
    const at = bytes.indexOf(text);
    if (at < 0) continue;
    bytes[at]! ^= 1;
    return writeFile(join(folder, name), bytes);
  }
  assert.fail(`no file in ${folder} has ${text}`);
}

export const metricsOf = async ({ admin }: CaudalPeer): Promise<string> =>
  (await fetch(`http://${admin}/metrics`)).text();

export const untilMetric = (broker: CaudalPeer, line: RegExp): Promise<void> =>
  eventually(async () => {
    const lines = (await metricsOf(broker)).split('\n');
    assert.ok(
      lines.some((one) => line.test(one)),
      `no metric matches ${line}`,
    );
  });
