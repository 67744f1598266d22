/** Row 21: the bytes that a broker with 8 TB reads after a power cut. It needs root. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { useOf } from '../../test/support/aged/process-use.ts';
import { shareOfFull } from '../../test/support/aged/shape.ts';
import { readHistory } from '../../test/support/aged/uses.ts';
import { startCaudal } from '../../test/support/caudal.ts';
import { Broker } from '../broker.ts';
import type { Experiment } from '../experiment.ts';
import { cutPower, mountVolume } from '../volumes/loop-volume.ts';
import {
  ageAndSync,
  ownMeasure,
  requireRecords,
  timeFirstWrite,
  writeThroughCheckpoints,
} from './aged-broker.ts';

const row = 21;

export const powerCut: Experiment = {
  name: 'power cut with 8 TB',
  how: 'one broker has the [generated logs](aged-brokers.md) on a loop device with ext4. An idempotent producer writes to all 3,000 partitions during three checkpoints. Then the file system is shut down without a flush, and mounted again. The bytes are those of all read calls until the first write, and until ten consumers have read some old records. All acknowledged offsets must be there. A start may read the write-ahead log, and the tails whose copy that log has: twice its size',
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 1,
  measures: [
    ownMeasure({ key: 'agedCleanRead', row, unit: 'MB', metric: 'read after a clean stop' }),
    ownMeasure({ key: 'agedCutRead', row, unit: 'MB', metric: 'read after the power cut' }),
    ownMeasure({ key: 'agedCutWal', row, unit: 'MB', metric: 'size of the write-ahead log' }),
    ownMeasure(
      { key: 'agedCutShare', row, unit: '%', metric: 'additional bytes, as a share of that size' },
      200,
    ),
    ownMeasure({
      key: 'agedCutStart',
      row,
      unit: 'ms',
      metric: 'start to first write, with an empty page cache',
    }),
  ],
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    await using owned = new AsyncDisposableStack();
    const volume = await mountVolume(owned);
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
      agedCleanRead: clean.readMB,
      agedCutRead: cut.readMB,
      agedCutWal: walMB,
      agedCutShare: (100 * (cut.readMB - clean.readMB)) / walMB,
      agedCutStart: cut.ms,
    };
    return { figures };
  },
};
