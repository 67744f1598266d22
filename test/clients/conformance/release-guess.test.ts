/** franz-go infers the release of a broker from its list of APIs, and tools such as Redpanda Console show that guess. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { startCaudal } from '../../support/caudal.ts';
import { goDriver } from '../../support/programs/go.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { noSecurity } from './client-security.ts';
import { DriverClient } from './driver-client.ts';

const skip = await skipWithout('go');

// franz-go names a release from 4.0 on only if the APIs match it exactly, and Caudal lacks those of streams groups.
for (const [what, start] of [
  ['a single broker', () => startCaudal()],
  ['a broker with a quorum', () => CaudalCluster.start(1)],
] as const)
  test(`franz-go takes ${what} for Kafka 3.9 or later`, { skip }, async (t) => {
    const program = await goDriver('franz-go');
    const broker = await start();
    const client = new DriverClient('franz-go', program, [broker.bootstrap, JSON.stringify(noSecurity)]);
    t.after(() => client.close().finally(() => broker.remove()));
    assert.deepEqual(await client.guessRelease(), ['at least v3.9']);
  });
