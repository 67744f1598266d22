/** The way back from `caudal.wal.version`. The write-ahead log still has `synced` entries when the older release opens it. */
import { test } from 'node:test';
import { startCaudal } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { assertRecords, LargeWrites, setWalLevel } from '../broker/large-writes.ts';
import { buildOf, releases, skipWithoutCommit } from './releases.ts';

const release = releases().at(-1)!;
const skip = await skipWithoutCommit(release);

test('with the level lowered, the newest release recovers the records that were written once', {
  skip,
  timeout: 5 * patienceMs,
}, async (context) => {
  const { program } = await buildOf(release.commit);
  const broker = await startCaudal();
  context.after(() => broker.remove());
  await setWalLevel(broker, 1);
  const writes = new LargeWrites(broker);
  await writes.untilBypassed().finally(() => writes.stop());
  await setWalLevel(broker, 0);
  await broker.kill();
  broker.program = program;
  await broker.start();
  await assertRecords(broker, writes.acknowledged);
});
