// `ssl.transition`: a running cluster gets TLS on the ports that its nodes already use.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';

import type { Broker } from '../../../broker/broker.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { untilVoters } from '../../../client/admin/quorum-description.ts';
import { Authority, pemSettings } from '../../support/certificates.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { clientWith, ofListener, type Settings, startBroker } from '../../support/brokers/tls-fixture.ts';

const folder = await temporaryFolder('transition');
const authority = Authority.create(folder);
const certificates = pemSettings(authority, authority.issue('node'));
const address = async (): Promise<string> => `127.0.0.1:${await reservePort()}`;
const nodes = await Promise.all(
  [1, 2, 3].map(async (id) => ({ id, client: await address(), quorum: await address() })),
);
const brokers = new Map<number, Broker>();
after(async () => {
  await Promise.all([...brokers.values()].map((broker) => broker.stop()));
  await removeFolder(folder);
});

async function start({ id, client, quorum }: (typeof nodes)[number], transition?: string): Promise<void> {
  const secured: Settings = {
    ...certificates,
    'ssl.client.auth': 'required',
    'ssl.transition': transition ?? '',
  };
  const broker = await startBroker({
    'node.id': String(id),
    'log.dirs': join(folder, String(id)),
    listeners: `CLIENT://${client},QUORUM://${quorum}`,
    'listener.security.protocol.map': `CLIENT:PLAINTEXT,QUORUM:${transition === undefined ? 'PLAINTEXT' : 'SSL'}`,
    'controller.listener.names': 'QUORUM',
    'controller.quorum.bootstrap.servers': nodes.map((node) => node.quorum).join(),
    ...(transition === undefined ? {} : ofListener('quorum', secured)),
  });
  brokers.set(id, broker);
}

async function answers(bootstrap: string, settings: Settings): Promise<boolean> {
  const client = await clientWith(bootstrap, settings, 0);
  const isConnected = await client.any().then(
    () => true,
    () => false,
  );
  client.close();
  return isConnected;
}

test('the quorum works after each restart of three rolls, and refuses plaintext after the last one', async (t) => {
  await Promise.all(nodes.map((node) => start(node)));
  const client = await clientWith(nodes.map((node) => node.client).join(), {});
  t.after(() => client.close());
  await untilVoters(client, nodes.length, patienceMs);
  for (const transition of ['accept', 'connect', 'off']) {
    for (const node of nodes) {
      await brokers.get(node.id)?.stop();
      // A start ends only when the node has reached the leader.
      await start(node, transition);
      const topic = {
        name: `${transition}-${node.id}`,
        partitions: 1,
        replicationFactor: 3,
        configs: new Map(),
      };
      const [created] = await createTopics(client, [topic]);
      assert.equal(created?.error, undefined);
    }
    const { quorum } = nodes[0]!;
    const withTls = { 'security.protocol': 'SSL' };
    assert.deepEqual(
      [
        await answers(quorum, {}),
        await answers(quorum, { ...withTls, ...certificates }),
        await answers(quorum, { ...withTls, ...pemSettings(authority) }),
      ],
      [transition !== 'off', true, false],
    );
  }
});
