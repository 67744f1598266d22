/**
 * Compose files for Kafka's images run with `docker compose` after one edit: the name of the image. Their health checks pass, their
 * service `init` creates the topic `orders`, and their volume `data` keeps the records when the containers are replaced.
 */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, suite, test } from 'node:test';
import { docker, type DockerEngine, skipWithoutDocker } from '../../support/programs/docker-engine.ts';
import { skipWithoutPlugin, usePlugin } from '../../support/programs/docker-plugins.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { until } from '../../support/until.ts';
import { isLongForm } from '../../support/length.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { engineWithImage, imageTimeoutMs, testImage } from './test-image.ts';

interface Style {
  readonly file: string;
  /** The data folder, from the root of the volume. */
  readonly data: string;
  /** The records that `init` produces. */
  readonly records: readonly string[];
  /** Exactly one line of the broker's log must match. */
  readonly logged?: RegExp;
}

/** In CI, scripts.test.ts and testcontainers.test.ts start the image in the ways of Apache and Confluent. */
const longStyles: readonly Style[] = [
  { file: 'compose/apache.yaml', data: '.', records: ['first'] },
  { file: 'compose/confluent.yaml', data: '.', records: ['first'] },
  { file: 'compose/confluent-zookeeper.yaml', data: 'data', records: ['first'], logged: /zookeeper/i },
];
const styles: readonly Style[] = [
  ...(isLongForm ? longStyles : []),
  { file: 'compose/bitnami.yaml', data: 'kafka/data', records: ['first'] },
  { file: '../../../examples/compose.yaml', data: '.', records: [] },
];

type Compose = (...args: string[]) => Promise<string>;

async function assertRuns(compose: Compose, style: Style, address: string, volume: string): Promise<void> {
  const orders = ['-b', address, '-t', 'orders'];
  await compose('run', '--rm', '--no-TTY', 'init');
  const produced = await kcat(['-P', ...orders], { input: 'second\n' });
  assert.equal(produced.code, 0, produced.stderr);
  assert.match((await kcat(['-L', ...orders])).stdout.toString(), /"orders" with 3 partitions/);
  const { logged } = style;
  if (logged !== undefined) {
    const lines = (await compose('logs', 'kafka')).split('\n');
    assert.equal(lines.filter((line) => logged.test(line)).length, 1, lines.join('\n'));
  }

  // This also removes the anonymous volumes, so only the named ones can have the records.
  await compose('rm', '--stop', '--force', '--volumes');
  const list = ['ls', join('/volume', style.data)];
  const files = await docker([
    'run',
    '--rm',
    '--user',
    '0',
    '--volume',
    `${volume}:/volume`,
    testImage,
    ...list,
  ]);
  assert.match(files.stdout.toString(), /^meta\.properties$/m);

  const services = (await compose('config', '--services')).match(/^kafka.*/gm)!;
  await compose('up', '--wait', ...services);
  const expected = [...style.records, 'second'];
  const consumed = await kcat(['-C', ...orders, '-c', String(expected.length), '-q']);
  assert.deepEqual(consumed.stdout.toString().trimEnd().split('\n').toSorted(), expected, consumed.stderr);
}

async function assertConsoleWorks(compose: Compose, port: string): Promise<void> {
  await compose('up', '--wait', 'console');
  const call = (path: string, init?: RequestInit): Promise<Response> =>
    fetch(`http://127.0.0.1:${port}/api/v1${path}`, init);
  await until(
    'the console answers',
    async () => (await call('/cluster').catch(() => undefined))?.ok === true,
  );
  assert.partialDeepStrictEqual(await (await call('/session')).json(), {
    clusterName: 'compose',
    readOnly: false,
  });
  const body = JSON.stringify({ records: [{ value: { text: 'third' } }] });
  const headers = { 'content-type': 'application/json' };
  const produced = await call('/topics/orders/records', { method: 'POST', headers, body });
  assert.partialDeepStrictEqual(await produced.json(), { failed: 0 });
  assert.match(await (await call('/topics/orders/records')).text(), /"second"/);
  const subjects = await call('/subjects');
  assert.equal(subjects.status, 200, await subjects.text());
}

const skip =
  (await skipWithoutDocker()) || (await skipWithoutPlugin('compose')) || (await skipWithout('kcat'));

suite('docker compose', { skip, timeout: imageTimeoutMs }, () => {
  let engine: DockerEngine;
  let folder: string;

  before(async () => {
    await usePlugin('compose');
    folder = await temporaryFolder('compose');
    engine = await engineWithImage();
  });

  after(async () => {
    await engine?.stop();
    if (folder !== undefined) await removeFolder(folder);
  });

  for (const [at, style] of styles.entries())
    test(`${style.file} runs with only another image, and its volume keeps the records`, async (t) => {
      const project = `caudal-test-${process.pid}-${at}`;
      const file = join(folder, `${project}.yaml`);
      const text = await readFile(join(import.meta.dirname, style.file), 'utf8');
      await writeFile(file, text.replaceAll(/(?<=^ *image: ).+/gm, testImage));
      const env: Record<string, string> = {};
      for (const name of ['PORT', 'PORT_2', 'PORT_3', 'REGISTRY_PORT', 'CONSOLE_PORT'])
        env[name] = String(await reservePort());
      const compose: Compose = async (...args) => {
        const command = ['compose', '--project-name', project, '--file', file, ...args];
        return (await docker(command, { env, timeoutMs: 300_000 })).stdout.toString();
      };
      try {
        await assertRuns(compose, style, `127.0.0.1:${env['PORT']}`, `${project}_data`);
        if (text.includes('REGISTRY_PORT'))
          await until('the registry answers', async () => {
            const response = await fetch(`http://127.0.0.1:${env['REGISTRY_PORT']}/subjects`).catch(
              () => undefined,
            );
            return (await response?.text()) === '[]';
          });
        if (text.includes('CONSOLE_PORT')) await assertConsoleWorks(compose, env['CONSOLE_PORT']!);
      } catch (error) {
        t.diagnostic(await compose('logs', '--tail', '30'));
        throw error;
      } finally {
        await compose('down', '--volumes', '--timeout', '0');
      }
    });
});
