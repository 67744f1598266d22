// `caudal mirror` leads two clusters through a failover, a failback with an export, and back to their first roles.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { describeMirror, type MirrorView } from '../../../client/admin/mirrors.ts';
import { startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { until } from '../../support/until.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { unexpiring } from '../../support/wire/fixed-records.ts';

const folder = await temporaryFolder('mirror-failback');
after(() => removeFolder(folder));

async function startSide() {
  const broker = await startCaudal();
  const writer = new ClusterClient(ownClient(broker.bootstrap));
  const caudal = caudalFor(broker.bootstrap);
  after(async () => {
    writer.cluster.close();
    await broker.remove();
  });
  return {
    writer,
    address: broker.bootstrap,
    run: (words: string, input?: string) =>
      succeeds(caudal, words.split(' '), input === undefined ? {} : { input }),
    fails: (code: number, message: RegExp, words: string) =>
      failsWith(caudal, { code, message }, words.split(' ')),
    async untilCopied(name: string, endOffset: number): Promise<void> {
      const isCopied = ({ topics }: MirrorView): boolean => topics[0]?.partitions[0]?.endOffset === endOffset;
      await until(`the mirror ${name} has copied ${endOffset} offsets`, async () =>
        isCopied(await describeMirror(writer.cluster, name, { includesPartitions: true })),
      );
    },
  };
}

/** The offsets that the failover skips. */
const gap = 10_000;
const first = await startSide();
const standby = await startSide();

test('a failback exports the records that the standby lacks, and both clusters return to their roles', async () => {
  const quick = '--config caudal.promote.quiet.ms=0';
  await first.writer.createTopic('orders', unexpiring());
  await first.run('produce orders', 'copied\n');
  await standby.run(`mirror create dr --source ${first.address} ${quick}`);
  await standby.untilCopied('dr', 1);
  await standby.run('mirror stop dr --yes');
  await first.run('produce orders', 'stranded 1\nstranded 2\n');
  await standby.run('produce orders', 'during the outage\n');

  await first.run(`mirror create back --source ${standby.address} ${quick}`);
  assert.match(
    await first.run('mirror start back --dry-run'),
    /orders-0: loses 2 records at a cut at offset 1\n/,
  );
  await first.fails(2, /2 records would be removed; keep them with --export/, 'mirror start back --yes');
  assert.match(
    await first.run('mirror start back --dry-run'),
    /keeps the removed records for 7 days.*`caudal kept list`/,
  );
  await first.run('produce orders', 'stranded 3\n');

  // The export fails after the topic has begun to refuse writes. Nothing is removed, and the next run finishes the failback.
  const taken = join(folder, 'taken');
  mkdirSync(taken);
  writeFileSync(join(taken, 'orders.jsonl'), 'an earlier export\n');
  await first.fails(
    1,
    /exists with other records.* may refuse writes/,
    `mirror start back --export ${taken} --yes -o json`,
  );
  assert.equal(readFileSync(join(taken, 'orders.jsonl'), 'utf8'), 'an earlier export\n');
  assert.match(await first.run('mirror describe back'), /Finish the failback with/);

  const file = join(folder, 'stranded', 'orders.jsonl');
  const start = `mirror start back --export ${join(folder, 'stranded')} --yes`;
  assert.partialDeepStrictEqual(JSON.parse(await first.run(`${start} -o json`)), {
    topics: ['orders'],
    recordCount: 3,
    partitions: [{ topic: 'orders', partition: 0, kind: 'cut', offset: 1, endOffset: 4, recordCount: 3 }],
    files: [file],
  });
  assert.match(await first.run(start), /has no topic to fail back/);
  await first.untilCopied('back', gap + 3);
  await first.run('mirror promote back --wait 5m --yes');
  assert.match(
    await first.run(`compare ${standby.address} ${first.address} --all`),
    /The clusters are equal/,
  );
  assert.equal(await first.run('kept export orders --format json'), readFileSync(file, 'utf8'));
  assert.match(await first.run('kept produce orders --dry-run'), /mirror-cut[^]*This writes [1-9]/);
  await first.run('produce orders --format json --keep-partition', readFileSync(file, 'utf8'));

  assert.match(await standby.run('mirror start dr --yes'), /No record is cut/);
  await standby.untilCopied('dr', gap + 7);
  assert.match(
    await first.run(`compare ${first.address} ${standby.address} --all`),
    /The clusters are equal/,
  );
  assert.equal(
    await standby.run('consume orders --from start --exit'),
    'copied\nduring the outage\nstranded 1\nstranded 2\nstranded 3\n',
  );
  assert.equal(await standby.run('mirror recover dr'), 'No partition of mirror dr has failed.\n');
});

test('a named topic that has only its name in common with its source needs --replace-unrelated', async () => {
  await standby.writer.createTopic('twin', unexpiring());
  await standby.run('produce twin', 'local\n');
  await first.writer.createTopic('twin', unexpiring());
  await first.run('produce twin', 'other\n');
  const start = 'mirror start dr --topic twin --discard --yes';
  await standby.fails(1, /only its name in common.*--replace-unrelated/, start);
  assert.match(await standby.run(`${start} --replace-unrelated`), /twin-0: loses 1 record/);
});

test('the deletion of records or of their topic says that kept records remain', async () => {
  const caudal = caudalFor(first.address);
  for (const words of ['topic delete-records orders --before end', 'topic delete twin orders']) {
    const { code, stderr } = await caudal(words.split(' '));
    assert.equal(code, 0, stderr);
    assert.match(stderr, /^caudal: kept records of orders remain until .*`caudal kept destroy orders`\n$/);
  }
  await caudal(['kept', 'destroy', 'orders', '--yes']);
  assert.equal(await first.run('topic delete orders --if-exists'), 'There is no topic orders.\n');
});
