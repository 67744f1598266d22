/** The way back from `caudal.wal.version`. The write-ahead log still has `synced` entries when the older release opens it. */
import { test } from 'node:test';
import { startCaudal } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { assertRecords, LargeWrites, setWalLevel } from '../broker/large-writes.ts';
import { lastWithout, releasesWith } from './pairs.ts';
import { buildOf } from './releases.ts';

const offer = 'setting broker log.wal.bypass.bytes';
const cases = [
  { release: lastWithout(offer), level: 0 },
  ...releasesWith(offer).map((release) => ({ release, level: 1 })),
];

for (const { release, level } of cases)
  test(`at the level ${level}, ${release.name} recovers the records that were written once`, {
    skip: await skipWithoutCommit(release),
    timeout: 5 * patienceMs,
  }, async (context) => {
    const { program } = await buildOf(release.commit);
    const broker = await startCaudal();
    context.after(() => broker.remove());
    await setWalLevel(broker, 1);
    const writes = new LargeWrites(broker);
    await writes.untilBypassed().finally(() => writes.stop());
    if (level === 0) await setWalLevel(broker, 0);
    await broker.kill();
    broker.program = program;
    await broker.start();
    await assertRecords(broker, writes.acknowledged);
  });
