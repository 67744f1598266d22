// Features of a cluster of real processes: kafka-features and `caudal feature` describe and change their levels by any broker. Kafka's other
// tools work with any broker too.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { isLongForm } from '../../support/length.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { startCaudal } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { OfficialTools, type ToolName } from '../../support/programs/official-tools.ts';
import { patienceMs } from '../../support/patience.ts';
import { skipWithout } from '../../support/toolchain.ts';

const skip = await skipWithout('java');

interface Fixture {
  /** By id. */
  readonly brokers: ReadonlyMap<number, { readonly bootstrap: string }>;
  remove(): Promise<void>;
}

const fixtures: Readonly<Record<string, () => Promise<Fixture>>> = {
  'a broker alone': async () => {
    const broker = await startCaudal();
    return { brokers: new Map([[1, broker]]), remove: () => broker.remove() };
  },
  'a cluster of three brokers': () => CaudalCluster.start(3),
};

// CI has only the cluster.
for (const [name, start] of Object.entries(fixtures).slice(isLongForm ? 0 : -1)) {
  describe(name, { skip }, () => {
    let cluster: Fixture;
    let tools: OfficialTools;

    before(async () => {
      [cluster, tools] = await Promise.all([start(), OfficialTools.start()]);
    });
    after(async () => {
      await tools.close();
      await cluster.remove();
    });

    const addressOf = (broker: number): string => cluster.brokers.get(broker)!.bootstrap;

    async function features(broker: number, words: string): Promise<string> {
      const args = ['--bootstrap-server', addressOf(broker), ...words.split(' ')];
      const { exit, stdout, stderr } = await tools.run('features', args);
      return `${exit} ${stdout}${stderr}`;
    }

    /** The metadata of another broker may arrive a little later. */
    async function untilLevel(broker: number, level: number): Promise<void> {
      const deadline = performance.now() + patienceMs;
      const line = new RegExp(`group.version\\s.*FinalizedVersionLevel: ${level}\\s`);
      let text = '';
      while (!line.test(text)) {
        assert.ok(performance.now() < deadline, text);
        text = await features(broker, 'describe');
      }
    }

    test('kafka-features describes and changes the levels by each broker', async () => {
      const text = await features(1, 'describe');
      const code = text.slice(0, 2);
      const lines = text.slice(2);
      assert.equal(code, '0 ');
      const columns = lines
        .trim()
        .split('\n')
        .map((line) => line.replaceAll(/\w+: /g, '').split(/\s+/).slice(0, 4).join(' '));
      assert.deepEqual(columns, [
        'eligible.leader.replicas.version 0 1 1',
        'group.version 0 1 1',
        ...(cluster.brokers.size === 1 ? [] : ['kraft.version 0 1 1']),
        'metadata.version 3.3-IV3 4.4-IV2 4.4-IV2',
        'share.version 0 2 2',
        'transaction.version 0 2 2',
      ]);
      for (const id of cluster.brokers.keys()) {
        const next = (id % cluster.brokers.size) + 1;
        assert.match(await features(id, 'disable --feature group.version --dry-run'), /^0 .*can be disabled/);
        assert.match(await features(id, 'disable --feature group.version'), /^0 .*was disabled/);
        await untilLevel(next, 0);
        assert.match(await features(id, 'upgrade --feature group.version=1'), /^0 .*was upgraded to 1/);
        await untilLevel(next, 1);
      }
      const refused = await features(1, 'downgrade --metadata 4.3');
      assert.match(refused, /^1 .*Refusing to perform the requested downgrade/s);
    });

    test("Kafka's tools for topics, configurations, the cluster and the quorum work with each broker", async () => {
      for (const id of cluster.brokers.keys()) {
        const run = async (tool: ToolName, words: string): Promise<string> => {
          const args = words.replace('BROKER', `--bootstrap-server ${addressOf(id)}`).split(' ');
          const { exit, stdout, stderr } = await tools.run(tool, args);
          assert.equal(exit, 0, stdout + stderr);
          return stdout;
        };
        assert.match(await run('topics', `BROKER --create --topic by-${id}`), /Created topic/);
        const change = '--entity-type brokers --entity-default --alter --add-config log.retention.ms=1000';
        assert.match(await run('configs', `BROKER ${change}`), /Completed updating/);
        assert.match(await run('cluster', 'cluster-id BROKER'), /Cluster ID: \S{22}/);
        if (cluster.brokers.size > 1)
          assert.match(await run('metadata-quorum', 'BROKER describe --status'), /LeaderId:\s+[123]/);
      }
    });

    test('caudal feature lists and sets the levels', async () => {
      const caudal = caudalFor(addressOf(1));
      assert.match(await succeeds(caudal, ['feature', 'list']), /^group\.version +1 +0-1$/m);
      const off = ['feature', 'set', 'group.version', '0'];
      assert.equal(await succeeds(caudal, [...off, '--dry-run']), 'Would set group.version to level 0.\n');
      assert.equal(await succeeds(caudal, off), 'Set group.version to level 0.\n');
      assert.match(await succeeds(caudal, ['feature', 'list']), /^group\.version +0 +0-1$/m);
      const message = /The active controller only supports versions 0-1/;
      await failsWith(caudal, { code: 1, message }, ['feature', 'set', 'group.version', '2']);
    });
  });
}
