/** The command meets forgotten units, typos, and the habits of other tools. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { describeTopicConfigs } from '../../../client/admin/configs.ts';
import { startCaudal } from '../../support/caudal.ts';
import { commit, hourMs, topicWith } from '../../support/console/topic-data.ts';
import { ownClient } from '../../support/own-client.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { onTerminal } from './terminal.ts';

const broker = await startCaudal({
  settings: { 'log.retention.hours': '24', 'offsets.topic.num.partitions': '1' },
});
const cluster = ownClient(broker.bootstrap);
after(async () => {
  cluster.close();
  await broker.remove();
});

const caudal = caudalFor(broker.bootstrap);
const output = (line: string): Promise<string> => succeeds(caudal, line.split(' '));
const fails = (line: string, code: number, message: RegExp): Promise<void> =>
  failsWith(caudal, { code, message }, line.split(' '));
const settingOf = async (topic: string, key: string): Promise<unknown> =>
  (await describeTopicConfigs(cluster, [topic], { keys: [key] })).get(topic)?.[0]?.value;
const hoursAgo = (...hours: number[]): number[] => hours.map((count) => Date.now() - count * hourMs);

await topicWith(cluster, 'orders', [hoursAgo(5, 3, 1), hoursAgo(3, 1), []]);
await topicWith(cluster, 'archive', [hoursAgo(50, 30, 1)], { 'retention.ms': '-1' });
await topicWith(cluster, 'prices', [hoursAgo(30, 1)], { 'cleanup.policy': 'compact' });
await commit(cluster, 'billing', 'orders', [1]);

test('on a terminal, a change that expires records counts them, and a refusal changes nothing', async () => {
  for (const [line, warning] of [
    ['topic alter orders -c retention.ms=7', /orders: up to 5 of 5 records \(older than 7 ms\)/],
    ['topic alter orders -c retention.bytes=1', /orders: up to 5 of 5 records \(beyond 1 /],
    ['topic alter prices -c cleanup.policy=delete', /prices: up to 1 of 2 /],
    ['topic alter archive --delete-config retention.ms', /archive: up to 2 of 3 records \(older than 24h/],
    ['broker alter default -c log.retention.ms=2h', /once:\s+orders: up to 3 of 5 .*\s+\S*Expired/],
    ['broker alter 1 -c log.cleanup.policy=compact', /orders: .*compaction.*\s+archive: /],
  ] as const) {
    const shown = await onTerminal(broker, line, [['[y/N]', 'n']]);
    assert.match(shown, warning);
    assert.match(shown, /nothing was changed/);
  }
  assert.equal(await settingOf('orders', 'retention.ms'), String(24 * hourMs));
  assert.equal(await settingOf('archive', 'retention.ms'), '-1');
});

test('a harmless change, --yes and a script need no answer', async () => {
  await topicWith(cluster, 'clicks', [hoursAgo(9, 7, 5, 3)]);
  const alter = 'topic alter clicks -c retention.ms=';
  assert.match(await onTerminal(broker, `${alter}10h -c retention.bytes=1MiB`, []), /^Altered/);
  assert.match(await onTerminal(broker, `${alter}8h --dry-run`, []), /1 of 4[^]*Would alter/);
  assert.match(await onTerminal(broker, `${alter}8h`, [['[y/N]', 'y']]), /Altered/);
  assert.match(await onTerminal(broker, `${alter}6h --yes`, []), /^Altered/);
  assert.equal(await output(`${alter}7`), 'Altered topic clicks.\n');
});

test('--replication-factor sets the wanted number, and warns if too few brokers run', async () => {
  const { stdout, stderr } = await caudal(['topic', 'alter', 'prices', '--replication-factor', '3']);
  assert.match(stdout, /^Altered topic prices\. Its replicas change in the background/);
  assert.match(stderr, /3 running brokers, and the cluster has 1/);
  assert.equal(await settingOf('prices', 'caudal.replication.factor'), '3');
  await fails('topic alter prices -r 3 -c caudal.replication.factor=2', 2, /remove one of them/);
});

test('a mistyped name gets the similar one, and no advice to create it', async () => {
  await fails('topic describe ordres', 1, /no topic ordres; see `caudal topic list`\. Did you mean orders\?/);
  await fails('topic alter ordres -c retention.ms=1d', 1, /Did you mean orders\?/);
  await fails('group describe biling', 1, /Did you mean billing\?/);
  await fails('topic describe unrelated', 1, /caudal topic create unrelated/);
});

test('a setting in another unit gets our name and the converted value', async () => {
  await fails('topic alter orders -c retention.hours=24', 1, /Did you mean retention\.ms=24h\?/);
  await fails('topic create aged -c log.retention.hours=-1', 1, /Did you mean retention\.ms=-1\?/);
  await fails('topic create aged -c retention.gb=5', 1, /Did you mean retention\.bytes=5GB\?/);
  await fails('broker alter default -c log.retention.days=7', 1, /Did you mean log\.retention\.ms=7d\?/);
});

test('a pattern is named as the mistake, and gets no advice to create it', async () => {
  await fails(
    'topic delete order* --yes',
    1,
    /no topic order\*; see `caudal topic list`; [^;]+ no pattern[^;]+$/,
  );
  await fails('topic describe order*', 1, /no pattern/);
  await fails('group delete bill* --yes', 1, /takes no pattern.*--prefix/);
  assert.match(await output('topic delete order* --yes --if-exists'), /takes no pattern/);
});

test('a queue has no end position', async () => {
  await fails('consume orders --share-group q --until end', 2, /does not work with --until/);
});

test('purge of a live topic names the command that empties it', async () => {
  await fails('topic purge orders', 1, /caudal topic delete-records orders --before end/);
  await fails('topic purge unrelated', 1, /no deleted topic unrelated\. The cluster does not keep/);
});

test('a reset says that it creates its group, and names the similar one', async () => {
  const reset = (group: string): string => `group reset ${group} --topic orders --to start`;
  assert.match(
    await output(reset('billin')),
    /no group billin, .* would create it\. Did you mean billing\?\n/,
  );
  assert.match(await output(`${reset('nope')} --execute`), /There was no group nope, .* has created it\.\n/);
  assert.doesNotMatch(await output(`${reset('nope')} --execute`), /create/);
});

test('an unknown unit gets the known ones', async () => {
  await fails('topic alter orders -c retention.ms=7days', 1, /give a duration such as 30s, 12h or 7d/);
  await fails('topic create sized -c retention.bytes=1G', 1, /give a size such as/);
});

test('produce says that it has created its topic', async () => {
  const { code, stderr } = await caudal(['produce', 'archiv'], { input: 'x' });
  assert.equal(code, 0);
  assert.equal(stderr, 'caudal: created the topic archiv, which did not exist. Did you mean archive?\n');
  assert.equal((await caudal(['produce', 'archiv'], { input: 'x' })).stderr, '');
});

test('version, help, and an address with the name of a listener work', async () => {
  assert.match(await output('version'), /^\d+\.\d+\.\d+/);
  assert.match(await output('help topic delete'), /^Usage: caudal topic delete/);
  assert.match(await output(`topic list -b PLAINTEXT://${broker.bootstrap}`), /orders/);
});
