/**
 * The first connection to an HTTP port loads its server. In one turn of the event loop, that would stop the heartbeats of a broker that has
 * a small share of a processor. The test compares the CPU time of the longest turn with that of all long turns.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { type ProbedBroker, startProbed } from './probed-broker.ts';

const urls = {
  admin: (broker: ProbedBroker) => `http://${broker.admin}/livez`,
  registry: (broker: ProbedBroker) => `${broker.registryUrl}/`,
};

for (const [name, urlOf] of Object.entries(urls))
  test(`the server of the ${name} port loads in several turns`, async (context) => {
    const broker = await startProbed({ registry: true });
    context.after(() => broker.remove());
    await broker.resetProbe();
    assert.equal((await fetch(urlOf(broker))).status, 200);
    // A report from before the response may lack the last step.
    const { turns } = await broker.report();
    const { workMsMax, workMsSum } = await eventually(
      () => broker.report(),
      (later) => later.turns > turns,
    );
    const found = `the longest turn took ${workMsMax.toFixed(0)} of ${workMsSum.toFixed(0)} ms`;
    context.diagnostic(found);
    assert.ok(workMsMax < 0.6 * workMsSum, found);
  });
