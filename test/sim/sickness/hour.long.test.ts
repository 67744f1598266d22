/** A false alarm may need a rare moment, and flapping needs time. So these stories last for an hour. */
import { test } from 'node:test';
import { mapInOwnThread } from '../../support/own-thread.ts';
import { seedOfRun } from '../../support/seed.ts';
import { runTrial } from './run.ts';

const playHour = (trouble: string): Promise<unknown> =>
  mapInOwnThread(import.meta.resolve('./run.ts'), runTrial, [
    { seed: seedOfRun(1), words: [trouble, 'hour'] },
  ]);

for (const trouble of ['all-disks-slow', 'all-disks-stall', 'short-pauses'])
  test(`an hour of ${trouble} demotes no broker`, async () => void (await playHour(trouble)));

test('a broker whose disk is slow for an hour is demoted once', async () =>
  void (await playHour('slow-disk')));
