/** Telegraf and Burrow, with their default versions of the protocol. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { peerName } from '../../support/peer.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { startZooKeeper } from '../../support/programs/old-kafka.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { compressibleLines } from './new-records.ts';
import { burrowProgram, telegrafProgram } from './programs.ts';
import { OldFixture, skip } from './fixture.ts';

interface BurrowAnswer {
  readonly offsets?: readonly number[];
  readonly status?: { readonly totallag: number };
}

let fixture: OldFixture;
let folder: string;

before(async () => {
  if (skip) return;
  folder = await temporaryFolder('old-applications');
  fixture = await OldFixture.start(
    peerName() === 'caudal' ? { 'caudal.old.offset.records.enable': 'true' } : {},
  );
});
after(async () => {
  if (skip) return;
  await fixture.remove();
  await removeFolder(folder);
});

describe('applications', { skip }, () => {
  test('Telegraf with its defaults copies metrics from one topic to another, and commits them', async () => {
    const source = await fixture.createTopic('metrics-in');
    const target = await fixture.createTopic('metrics-out');
    const metrics = Array.from(
      { length: 50 },
      (_, n) => `cpu,core=${n} idle=${n}i 170000000000000000${n % 10}`,
    );
    await fixture.writeWithKcat(
      source,
      metrics.map((metric) => `key:${metric}`),
      ['-z', 'lz4', '-H', 'trace=abc'],
    );
    const file = join(folder, 'telegraf.conf');
    await writeFile(
      file,
      `[agent]
         flush_interval = "200ms"
         omit_hostname = true
       [[inputs.kafka_consumer]]
         brokers = ["${fixture.bootstrap}"]
         topics = ["${source}"]
       [[outputs.kafka]]
         brokers = ["${fixture.bootstrap}"]
         topic = "${target}"`,
    );
    const telegraf = fixture.launch([await telegrafProgram(), '--config', file]);
    await telegraf.until('the group commits all metrics', async () => {
      return (await fixture.committed('telegraf_metrics_consumers')).join() === String(metrics.length);
    });
    const copied = (await fixture.readWithKcat(target)).map(({ value }) => value?.trimEnd());
    assert.deepEqual(copied, metrics);
    await fixture.assertOldRequests('Telegraf', ['Fetch']);
    await telegraf.kill();
  });

  test('Burrow with its defaults follows the end of a topic, and the lag of a group', async (context) => {
    const topic = await fixture.createTopic('watched');
    await fixture.writeWithKcat(topic, compressibleLines(100));
    const commit = (offset: number): Promise<unknown> =>
      commitOffsets(fixture.admin, 'billing', [{ topic, partition: 0, offset }]);
    await commit(30);
    const zooKeeper = await startZooKeeper();
    context.after(() => zooKeeper.remove());
    const address = `127.0.0.1:${await reservePort()}`;
    await writeFile(
      join(folder, 'burrow.toml'),
      `[general]
         pidfile = "${join(folder, 'burrow.pid')}"
       [zookeeper]
         servers = ["${zooKeeper.address}"]
         timeout = 60
       [httpserver.default]
         address = "${address}"
       [evaluator.default]
         class-name = "caching"
         expire-cache = 1
       [cluster.local]
         class-name = "kafka"
         servers = ["${fixture.bootstrap}"]
         offset-refresh = 1
       [consumer.local]
         class-name = "kafka"
         cluster = "local"
         servers = ["${fixture.bootstrap}"]`,
    );
    const burrow = fixture.launch([await burrowProgram(), '--config-dir', folder]);
    context.after(() => burrow.kill());
    const ask = async (path: string): Promise<BurrowAnswer | undefined> => {
      const response = await fetch(`http://${address}/v3/kafka/local/${path}`).catch(() => undefined);
      return (await response?.json()) as BurrowAnswer | undefined;
    };
    const untilEnd = (end: number): Promise<void> =>
      burrow.until(
        `the topic ends at ${end}`,
        async () => (await ask(`topic/${topic}`))?.offsets?.[0] === end,
      );
    await untilEnd(100);
    await fixture.writeWithKcat(topic, compressibleLines(20));
    await untilEnd(120);
    // Burrow begins at the end of __consumer_offsets at some time after its start. So the group commits again, like a live consumer.
    await burrow.until('Burrow reads a commit', async () => {
      await commit(30);
      return (await ask('consumer/billing/lag'))?.status?.totallag === 90;
    });
    await fixture.assertOldRequests('burrow-lagchecker', ['ListOffsets', 'Fetch']);
  });
});
