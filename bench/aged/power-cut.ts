/** Row 132: the bytes that a broker with 8 TB reads after a power cut. It needs root. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { useOf } from '../../test/support/aged/process-use.ts';
import { shareOfFull } from '../../test/support/aged/shape.ts';
import { readHistory } from '../../test/support/aged/uses.ts';
import { startCaudal } from '../../test/support/caudal.ts';
import { Broker } from '../broker.ts';
import type { Experiment } from '../experiment.ts';
import { cutPower, type FileSystemName, mountVolume } from '../volumes/loop-volume.ts';
import {
  ageAndSync,
  ownMeasure,
  requireRecords,
  timeFirstWrite,
  writeThroughCheckpoints,
} from './aged-broker.ts';

const row = 132;

const powerCutOn = (name: FileSystemName): Experiment => ({
  name: `power cut with 8 TB on ${name}`,
  how: `one broker has the [generated logs](aged-brokers.md) on a loop device with ${name}. An idempotent producer writes to all 3,000 partitions during three checkpoints. Then the file system is shut down without a flush, and mounted again. The bytes are those of all read calls until the first write, and until ten consumers have read some old records. All acknowledged offsets must be there. A start may read the write-ahead log, and the tails whose copy that log has: twice its size`,
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: [
    ownMeasure({ key: `${name}CleanRead`, row, unit: 'MB', metric: 'read after a clean stop' }),
    ownMeasure({ key: `${name}CutRead`, row, unit: 'MB', metric: 'read after the power cut' }),
    ownMeasure({ key: `${name}CutWal`, row, unit: 'MB', metric: 'size of the write-ahead log' }),
    ownMeasure(
      { key: `${name}CutShare`, row, unit: '%', metric: 'additional bytes, as a share of that size' },
      200,
    ),
    ownMeasure({
      key: `${name}CutStart`,
      row,
      unit: 'ms',
      metric: 'start to first write, with an empty page cache',
    }),
  ],
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    await using owned = new AsyncDisposableStack();
    const volume = await mountVolume(name, owned);
    const peer = await startCaudal({ dataFolder: join(volume.folder, 'data') });
    owned.defer(() => peer.remove());
    const broker = new Broker('caudal', peer);
    const shape = { ...shareOfFull(share), readableBatches: 4 };
    const start = async (): Promise<{ ms: number; readMB: number }> => {
      const ms = await timeFirstWrite(broker, shape);
      await readHistory({ bootstrap: peer.bootstrap, shape });
      return { ms, readMB: useOf(broker.pid).readBytes / 1e6 };
    };
    await ageAndSync(broker, shape);
    const clean = await start();
    const written = await writeThroughCheckpoints(peer, shape);
    await cutPower(volume, peer);
    const wal = join(peer.dataFolder, 'wal');
    const walMB = readdirSync(wal).reduce((sum, file) => sum + statSync(join(wal, file)).size / 1e6, 0);
    const cut = await start();
    await requireRecords(broker, shape, written);
    const figures = {
      [`${name}CleanRead`]: clean.readMB,
      [`${name}CutRead`]: cut.readMB,
      [`${name}CutWal`]: walMB,
      [`${name}CutShare`]: (100 * (cut.readMB - clean.readMB)) / walMB,
      [`${name}CutStart`]: cut.ms,
    };
    return { figures };
  },
});

export const powerCuts: readonly Experiment[] = [powerCutOn('ext4'), powerCutOn('XFS')];
