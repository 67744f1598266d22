/**
 * A data folder moves from x64 to arm64 and back, each time after a kill. So each processor recovers the write-ahead log of the other
 * one, verifies its checksums, and serves the batches that it has compressed.
 */
import assert from 'node:assert/strict';
import { cp, readFile, readlink, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { type CompressionName, compressionCodec } from '../../../common/port/compression.ts';
import { batchCodec } from '../../../common/protocol/record-batch.ts';
import { type Contents, contentsOf, textOf, valuesOf } from '../../process/releases/contents.ts';
import { quickSettings, SampleData } from '../../process/releases/sample-data.ts';
import { caudalCommand, caudalPeer } from '../../support/caudal.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { packedBatchOf, record } from '../../support/wire/batch.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { armNode, root, skipWithoutEmulator } from './emulator.ts';

const codecs: readonly CompressionName[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** `bin/caudal` prefers the Node of its checkout. Its copy in `folder` has none, and takes the one in PATH. */
async function armCommand(folder: string): Promise<string[]> {
  await cp(join(root, 'bin'), join(folder, 'bin'), { recursive: true });
  await symlink(join(root, 'dist'), join(folder, 'dist'));
  return ['env', `PATH=${dirname(await armNode())}:${process.env['PATH']}`, join(folder, 'bin/caudal')];
}

/** One topic for each codec. Each gets batches in another codec, so the broker decompresses and compresses them. */
class CodecTopics {
  readonly #client: ClusterClient;
  readonly #values: string[] = [];

  constructor(client: ClusterClient) {
    this.#client = client;
  }

  async create(): Promise<void> {
    for (const name of codecs)
      await this.#client.createTopic(name, {
        configs: { 'compression.type': name === 'none' ? 'uncompressed' : name },
      });
  }

  /** The codecs take small batches on the event loop, and large ones in the thread pool. */
  async write(label: string): Promise<void> {
    for (const count of [3, 20_000]) {
      const value = Buffer.from(Array.from({ length: count }, (_, at) => `${label} ${at * at}`).join());
      for (const [at, name] of codecs.entries()) {
        const sent = compressionCodec[codecs.at(at - 1)!];
        await this.#client.append(
          name,
          await packedBatchOf([record(value, { timestamp: Date.now() })], sent),
        );
      }
      this.#values.push(textOf(value));
    }
  }

  async check(): Promise<void> {
    for (const name of codecs) {
      assert.deepEqual(await valuesOf(this.#client.cluster, name), this.#values, name);
      const batches = batchesOf(await this.#client.fetchPartition(name, {}));
      assert.deepEqual(
        new Set(batches.map(({ bytes }) => batchCodec(bytes, 0))),
        new Set([compressionCodec[name]]),
      );
    }
  }
}

test('a data folder with five codecs moves from x64 to arm64 and back, each time after a kill', {
  skip: await skipWithoutEmulator(),
}, async (context) => {
  const folder = await temporaryFolder('arm64');
  const broker = await caudalPeer({ args: ['--node-id', '1'], settings: quickSettings });
  const client = ownClient(broker.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
  const data = new SampleData(client, foreignClient(broker.bootstrap));
  const topics = new CodecTopics(new ClusterClient(client));
  context.after(async () => {
    client.close();
    await data.close();
    await broker.remove();
    await removeFolder(folder);
  });
  const checkedContents = async (): Promise<Contents> => {
    const contents = await client.retry(() => contentsOf(client));
    data.assertIn(contents);
    await topics.check();
    return contents;
  };
  const writeAndMove = async (label: string, program: readonly string[]): Promise<void> => {
    for (const partition of [0, 1, 2]) await data.write('orders', partition, { on: label });
    await topics.write(label);
    const before = await checkedContents();
    await broker.kill();
    broker.program = program;
    await broker.start();
    assert.deepEqual(await checkedContents(), before);
  };
  const onArm = await armCommand(folder);
  await broker.start();
  await data.writeAll();
  await topics.create();

  await writeAndMove('x64', onArm);
  assert.match(await readlink(`/proc/${broker.pid}/exe`), /qemu-aarch64/);
  await writeAndMove('arm64', [caudalCommand]);

  const log = await readFile(broker.logFile, 'utf8');
  assert.deepEqual(log.match(/"wasClean":\w+/g)?.slice(-2), ['"wasClean":false', '"wasClean":false']);
  assert.doesNotMatch(log, /"level":"error"|no kernel lock/);
});
