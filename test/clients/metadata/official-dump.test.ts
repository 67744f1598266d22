// Tests that Kafka's DumpLogSegments can read Caudal's metadata log and snapshots from a real disk, with the name of every record
// type, and that a start from these files restores the same image.

import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import { MetadataPublisher } from '../../../broker/host/metadata/metadata-view.ts';
import { ControllerHost } from '../../../broker/host/controller/controller-host.ts';
import { metadataFolderName } from '../../../broker/host/metadata-log/metadata-folder.ts';
import { MetadataLog, type OpenedMetadataLog } from '../../../broker/host/metadata-log/metadata-log.ts';
import { systemClock } from '../../../common/os/clock.ts';
import { nodeDisk } from '../../../broker/os/disk.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { brokerOne, contentOf, randomCommand, registration } from '../../sim/metadata/images.ts';

const seed = 21;
const skip = await skipWithout('java');

describe('DumpLogSegments on the metadata log', { skip }, () => {
  let logDirectory: string;
  let tools: OfficialTools;

  before(async () => {
    logDirectory = await temporaryFolder('metadata');
    tools = await OfficialTools.start();
  });
  after(async () => {
    await tools.close();
    await removeFolder(logDirectory);
  });

  const open = (snapshotBytes: number): Promise<OpenedMetadataLog> =>
    MetadataLog.open({
      disk: nodeDisk,
      crc32c,
      clock: systemClock,
      logger: silentLogger,
      logDirectory,
      snapshotBytes,
    });

  async function work(snapshotBytes: number): Promise<unknown> {
    const { log, image } = await open(snapshotBytes);
    const metadata = new MetadataPublisher(image);
    const host = new ControllerHost({
      log,
      publisher: metadata,
      owner: { brokerId: brokerOne, staticConfigs: new Map() },
      clock: systemClock,
      onFatal: (error) => {
        throw error;
      },
    });
    const prng = new Prng(seed);
    for (let step = 0; step < 150; step++) {
      const next = step === 0 ? registration(prng) : randomCommand(prng, metadata.image());
      await host.propose(next.name, next.command);
    }
    const content = contentOf(metadata.image());
    await host.close();
    return content;
  }

  async function dump(ending: string): Promise<string> {
    const folder = join(logDirectory, metadataFolderName);
    const files = (await readdir(folder))
      .filter((name) => name.endsWith(ending))
      .map((name) => join(folder, name));
    assert.ok(files.length > 0);
    const args = ['--cluster-metadata-decoder', '--deep-iteration', '--files', files.join(',')];
    const { exit, stdout, stderr } = await tools.run('dump-log', args);
    assert.equal(exit, 0, stderr);
    assert.doesNotMatch(
      stdout + stderr,
      /isvalid: false|exception|could not|skipping|unknown/i,
      `seed ${seed}`,
    );
    return stdout;
  }

  test('reads segments: all batches are valid and all record types are known', async () => {
    const content = await work(1 << 30);
    const text = await dump('.log');
    for (const name of ['REGISTER_BROKER', 'TOPIC', 'PARTITION', 'CONFIG', 'PRODUCER_IDS', 'REMOVE_TOPIC']) {
      assert.match(text, new RegExp(`"type":"${name}_RECORD"`));
    }
    const { log, image } = await open(1 << 30);
    assert.deepEqual(contentOf(image), content);
    await log.close();
  });

  test('reads snapshots with header and footer, and a start from a snapshot restores the same image', async () => {
    const content = await work(4000);
    const text = await dump('.checkpoint');
    assert.match(text, /SnapshotHeader/);
    assert.match(text, /SnapshotFooter/);
    const { log, image } = await open(1 << 30);
    assert.deepEqual(contentOf(image), content);
    await log.close();
  });
});
