// The section of the runbook about a client that fills a budget.

import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { zeroUuid } from '../../../common/base/uuid.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { newTopic, untilMetric, valuesOf, withWire } from './faults.ts';
import { eventually, inImage, logOf, scenario, succeed } from './section.ts';

/** True if the broker answers an ApiVersions request from this address. */
function isServed(bootstrap: string, localAddress: string): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port: Number(bootstrap.split(':')[1]), localAddress });
  socket.write(Buffer.from('0000000a00120000000000010000', 'hex'));
  return new Promise<boolean>((resolve) => {
    socket.on('data', () => resolve(true));
    for (const event of ['error', 'close']) socket.on(event, () => resolve(false));
  }).finally(() => socket.destroy());
}

scenario('A client fills a budget', async (page, context) => {
  // No machine has the memory for a topic with this many partitions.
  const settings = { 'num.partitions': '2000000000', 'offsets.topic.num.partitions': '1' };
  const broker = await startCaudal({ settings, program: inImage() });
  const leaker = ownClient(broker.bootstrap, { clientId: 'job-7' });
  context.after(() => {
    leaker.close();
    return broker.remove();
  });
  for (const topic of ['orders', 'reply-1']) await newTopic(broker, topic, ['a']);
  await withWire(broker, async (client) => {
    for (const group of ['billing', 'reply-1', 'reply-2']) {
      await client.untilCoordinated(group);
      await client.mustCommit(group, 'orders', [1]);
    }
  });
  const topics = [{ name: 'reply-2', topicId: zeroUuid }];
  await leaker.askAdmin(metadataApi, metadataRequest({ topics, allowAutoTopicCreation: true }));
  await eventually(async () => page.sees(await logOf(broker), 'a budget holds a client back'));
  assert.match(await logOf(broker), /job-\*/);
  await untilMetric(broker, /^caudal_budget_actions_total\{budget="topics",action="refused"\} 1/);
  await untilMetric(broker, /^caudal_budget_used\{budget="topics"\} [1-9]/);
  assert.match(await page.run(broker, 'caudal client budgets'), /topics +0% .* 0 +1 +0 /);

  await page.run(broker, 'caudal quota set --user USER request_percentage=1', { USER: 'ada' });
  assert.match(await succeed(broker, 'caudal quota list'), /ada.*request_percentage/);
  const ADDRESS = '127.0.0.2';
  await page.run(broker, 'caudal broker alter default --config max.connections.per.ip.overrides=ADDRESS:0', {
    ADDRESS,
  });
  assert.equal(await isServed(broker.bootstrap, ADDRESS), false);
  await page.run(broker, 'caudal broker alter default --delete-config max.connections.per.ip.overrides');
  assert.equal(await isServed(broker.bootstrap, ADDRESS), true);

  const PREFIX = 'reply-';
  await page.run(broker, 'caudal group delete --prefix PREFIX --yes', { PREFIX });
  assert.equal(await succeed(broker, 'caudal group list -o name'), 'billing\n');
  await page.run(
    broker,
    "caudal topic list -o name | grep '^PREFIX' | xargs -r -n 1000 caudal topic delete --yes",
    { PREFIX },
  );
  assert.equal(await succeed(broker, 'caudal topic list -o name'), 'orders\n');
  assert.deepEqual(await valuesOf(broker, 'orders'), ['a']);
});
