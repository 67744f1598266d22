/**
 * The container image: it runs without root and with a read-only file system, serves kcat from outside, and exits on `docker stop`.
 * It needs a Docker engine, which test/support/programs/docker-engine.ts starts if possible.
 */
import assert from 'node:assert/strict';
import { after, before, suite, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StartedTestContainer } from 'testcontainers';
import { GenericContainer, Wait } from 'testcontainers';
import manifest from '../../../package.json' with { type: 'json' };
import { assertServesPage } from '../../support/console/page.ts';
import { builtCode } from '../../support/package/built-code.ts';
import { docker, type DockerEngine, skipWithoutDocker } from '../../support/programs/docker-engine.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { patienceMs } from '../../support/patience.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { engineWithImage, imageTimeoutMs, testImage as tag } from './test-image.ts';

// Testcontainers would need another image for its cleanup. This suite removes its containers itself.
process.env['TESTCONTAINERS_RYUK_DISABLED'] = 'true';

const brokerPort = 9092;
const adminPort = 9644;
const consolePort = 8080;
const stopSeconds = 10;

/** A container with a read-only root file system, no capabilities, and ports that are published only on 127.0.0.1. */
class LockedDownContainer extends GenericContainer {
  readonly #published: ReadonlyMap<number, number>;

  constructor(image: string, published: ReadonlyMap<number, number>) {
    super(image);
    this.#published = published;
    this.withExposedPorts(...[...published].map(([container, host]) => ({ container, host })));
    this.withDroppedCapabilities('ALL');
    this.withSecurityOpt('no-new-privileges');
    this.hostConfig.ReadonlyRootfs = true;
  }

  protected override beforeContainerCreated(): Promise<void> {
    const bindings = [...this.#published].map(
      ([container, host]) => [`${container}/tcp`, [{ HostIp: '127.0.0.1', HostPort: String(host) }]] as const,
    );
    this.hostConfig.PortBindings = Object.fromEntries(bindings);
    return Promise.resolve();
  }
}

/** Returns the status of a GET. Retries connection errors, because the endpoint may start a little after the Kafka listener. */
async function statusOf(url: string): Promise<number> {
  const deadline = performance.now() + patienceMs;
  for (;;) {
    try {
      return (await fetch(url)).status;
    } catch (error) {
      if (performance.now() > deadline) {
        throw error;
      }
      await sleep(100);
    }
  }
}

const skip = (await skipWithoutDocker()) || (await skipWithout('kcat'));

suite('the image', { skip, timeout: imageTimeoutMs }, () => {
  let engine: DockerEngine;
  let container: StartedTestContainer;
  let address: string;
  let adminAddress: string;

  before(async () => {
    engine = await engineWithImage();
    const port = await reservePort();
    const admin = await reservePort();
    address = `127.0.0.1:${port}`;
    adminAddress = `127.0.0.1:${admin}`;
    const published = new Map([
      [brokerPort, port],
      [adminPort, admin],
    ]);
    container = await new LockedDownContainer(tag, published)
      .withCommand(
        ['broker', '--data-dir', '/var/lib/caudal'].concat(
          ['--listener', `0.0.0.0:${brokerPort}`, '--admin', `0.0.0.0:${adminPort}`],
          ['--set', `advertised.listeners=PLAINTEXT://${address}`],
        ),
      )
      .withWaitStrategy(Wait.forLogMessage(/\bready\b/))
      .withStartupTimeout(60_000)
      .start();
  });

  after(async () => {
    await container?.stop({ removeVolumes: true });
    await engine?.stop();
  });

  test('runs as user 1000, not as root', async () => {
    const { output } = await container.exec(['id', '-u']);
    assert.equal(output.trim(), '1000');
  });

  test('Node is process 1, in the version of package.json', async () => {
    const { output } = await container.exec(['/proc/1/exe', '--version']);
    assert.equal(output.trim(), `v${manifest.devDependencies.node}`);
  });

  test('has compiled code that Node accepts', async () => {
    const { output } = await container.exec(['/opt/caudal/bin/caudal', 'broker', '--help'], {
      env: { NODE_DEBUG: 'caudal' },
    });
    assert.match(output, /command-.*\.js is accepted/);
  });

  test('works with a read-only root file system', async () => {
    const { stdout } = await docker(['inspect', '-f', '{{.HostConfig.ReadonlyRootfs}}', container.getId()]);
    assert.equal(stdout.toString().trim(), 'true');
    const { exitCode, output } = await container.exec(['touch', '/opt/caudal/x']);
    assert.notEqual(exitCode, 0);
    assert.match(output, /read-only file system/i);
  });

  test('has labels with its version and license', async () => {
    const { stdout } = await docker(['image', 'inspect', '-f', '{{json .Config.Labels}}', tag]);
    const labels = JSON.parse(stdout.toString()) as Record<string, string>;
    assert.equal(labels['org.opencontainers.image.licenses'], 'Apache-2.0');
    assert.match(labels['org.opencontainers.image.version'] ?? '', /^\d+\.\d+\.\d+/);
  });

  test('has the SBOM, the licences and the same code as the package, so the source maps fit both', async () => {
    const { output } = await container.exec(['ls', '/opt/caudal/dist']);
    // The name of the archive has the hash of its content.
    for (const name of ['sbom.cdx.json', 'LICENSES.txt', builtCode().index.archive])
      assert.ok(output.includes(name), `${name} is not among ${output}`);
  });

  test('kcat reads back the records that it has produced', async () => {
    const lines = Array.from({ length: 1000 }, (_, i) => `line ${i}`).join('\n');
    const args = ['-b', address, '-t', 'from-outside'];
    const produced = await kcat(['-P', ...args, '-X', 'acks=all'], { input: `${lines}\n` });
    assert.equal(produced.code, 0, produced.stderr);
    const consumed = await kcat(['-C', ...args, '-o', 'beginning', '-e', '-q']);
    assert.equal(consumed.code, 0, consumed.stderr);
    const read = consumed.stdout.toString().trimEnd().split('\n');
    assert.deepEqual(read.toSorted(), lines.split('\n').toSorted());
  });

  test('the broker decompresses and compresses with each codec', async () => {
    // Each topic stores its batches with the next codec, so the broker must convert them.
    const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
    const value = 'compressible '.repeat(100);
    for (const [at, codec] of codecs.entries()) {
      const config = `compression.type=${codecs[(at + 1) % codecs.length]}`;
      const create = ['topic', 'create', codec, '--config', config, '--bootstrap-server', address];
      await docker(['run', '--rm', '--network', 'host', tag, ...create]);
      const produced = await kcat(['-P', '-b', address, '-t', codec, '-z', codec], { input: value });
      assert.equal(produced.code, 0, produced.stderr);
      const consumed = await kcat(['-C', '-b', address, '-t', codec, '-c', '1', '-q']);
      assert.equal(consumed.stdout.toString(), `${value}\n`, codec);
    }
  });

  test('/livez and /readyz on the admin port return 200', async () => {
    for (const path of ['livez', 'readyz']) {
      assert.equal(await statusOf(`http://${adminAddress}/${path}`), 200, path);
    }
  });

  test('the console serves its page and its script', async (context) => {
    const port = await reservePort();
    const web = await new LockedDownContainer(tag, new Map([[consolePort, port]]))
      .withCommand(['console', '--listen', `0.0.0.0:${consolePort}`])
      .withWaitStrategy(Wait.forLogMessage(/console ready/))
      .withStartupTimeout(60_000)
      .start();
    context.after(() => web.stop({ removeVolumes: true }));
    const url = `http://127.0.0.1:${port}/`;
    assert.equal(await statusOf(`${url}readyz`), 200);
    await assertServesPage(url);
  });

  test('exits with code 0 on docker stop', async () => {
    await docker(['stop', '--time', String(stopSeconds), container.getId()], { timeoutMs: 30_000 });
    const { stdout } = await docker(['inspect', '-f', '{{.State.ExitCode}}', container.getId()]);
    // 137 would mean that Docker killed it after the timeout.
    assert.equal(stdout.toString().trim(), '0');
  });
});
