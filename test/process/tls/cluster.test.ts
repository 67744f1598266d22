// TLS between the nodes of a cluster. An open cluster moves to mutual TLS and then replaces its authority, while producers write.

import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Broker } from '../../../broker/broker.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { describeQuorum, untilVoters } from '../../../client/admin/quorum-description.ts';
import { caudalPeer } from '../../support/caudal.ts';
import { Authority, type Certified, pemSettings, withoutKeyId } from '../../support/certificates.ts';
import { atOnceMs, longWaitMs, patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { clientWith, type Settings, startBroker } from '../../support/brokers/tls-fixture.ts';
import { SteadySender } from './steady-sender.ts';

const folder = await temporaryFolder('tls-cluster');
after(() => removeFolder(folder));
const first = Authority.create(folder, 'first');
const ids = [1, 2, 3];
const topic = 'orders';
const protocols = { OPEN: 'PLAINTEXT', QUORUM: 'PLAINTEXT', SECURE: 'SSL', QUORUM_TLS: 'SSL' } as const;
type Listener = keyof typeof protocols;

/** The listeners of a node. It calls other nodes at the first one of each list. */
interface Layout {
  readonly brokers: readonly Listener[];
  readonly controllers: readonly Listener[];
}

class MovingCluster {
  readonly warnings: string[] = [];
  readonly #addresses = new Map<string, string>();
  readonly #brokers = new Map<number, Broker>();

  async reservePorts(): Promise<void> {
    for (const id of ids)
      for (const name of Object.keys(protocols))
        this.#addresses.set(`${name}${id}`, `127.0.0.1:${await reservePort()}`);
  }

  at(listener: Listener): string {
    return ids.map((id) => this.#addresses.get(`${listener}${id}`)).join();
  }

  trust(...authorities: readonly Certified[]): void {
    writeFileSync(join(folder, 'trusted.crt'), authorities.map(({ certificate }) => certificate).join(''));
  }

  certify(id: number, authority: Authority): void {
    copyFileSync(authority.issue(`node-${id}`, withoutKeyId).pemFile, join(folder, `${id}.pem`));
  }

  async start(id: number, { brokers, controllers }: Layout): Promise<void> {
    const names = [...brokers, ...controllers];
    const settings = {
      'node.id': String(id),
      'log.dirs': join(folder, `data-${id}`),
      listeners: names.map((name) => `${name}://${this.#addresses.get(`${name}${id}`)}`).join(),
      'listener.security.protocol.map': names.map((name) => `${name}:${protocols[name]}`).join(),
      'inter.broker.listener.name': brokers[0]!,
      'controller.listener.names': controllers.join(),
      'controller.quorum.bootstrap.servers': this.at(controllers[0]!),
      'ssl.keystore.location': join(folder, `${id}.pem`),
      'ssl.truststore.location': join(folder, 'trusted.crt'),
      'ssl.client.auth': 'required',
    };
    this.#brokers.set(id, await startBroker(settings, this));
  }

  /** Resolves when the node is in sync again, and all nodes know its listeners. */
  async restart(id: number, layout: Layout): Promise<void> {
    await this.#brokers.get(id)!.stop();
    await this.start(id, layout);
    const isComplete = ({ metadata, quorum }: Broker): boolean =>
      quorum?.node.raft.voters.find(id)?.endpoints.length === layout.controllers.length &&
      metadata
        .image()
        .topics.visibleByName.get(topic)!
        .partitions.every(({ isr }) => isr.length === ids.length);
    await eventually(
      () => Promise.resolve([...this.#brokers.values()].map(isComplete)),
      (all) => !all.includes(false),
    );
  }

  async roll(layout: Layout): Promise<void> {
    for (const id of ids) await this.restart(id, layout);
  }

  /** Stops the brokers. Returns the number of records in each one. */
  async stop(): Promise<number[]> {
    const brokers = [...this.#brokers.values()];
    const counts = brokers.map(({ storage }) =>
      [...storage.store.partitions()]
        .filter(({ log }) => log.topic === topic)
        .reduce((sum, { log }) => sum + log.logEndOffset, 0),
    );
    await Promise.all(brokers.map((broker) => broker.stop()));
    return counts;
  }

  /** The security protocols in the registrations. */
  get registered(): number[] {
    return [...this.#brokers.get(1)!.metadata.image().brokers.values()].flatMap(({ endpoints }) =>
      endpoints.map(({ securityProtocol }) => securityProtocol),
    );
  }
}

test('an open cluster moves to mutual TLS in three rolls, and then replaces its authority, without a failed send', async (context) => {
  const cluster = new MovingCluster();
  context.after(() => cluster.stop());
  await cluster.reservePorts();
  cluster.trust(first);
  for (const id of ids) cluster.certify(id, first);
  await Promise.all(ids.map((id) => cluster.start(id, { brokers: ['OPEN'], controllers: ['QUORUM'] })));
  const open = await clientWith(cluster.at('OPEN'), {});
  await untilVoters(open, ids.length, patienceMs);
  await createTopics(open, [
    { name: topic, partitions: 3, replicationFactor: 3, configs: new Map([['min.insync.replicas', '2']]) },
  ]);
  const secureClient = (own: Certified): Promise<Cluster> =>
    clientWith(cluster.at('SECURE'), {
      'security.protocol': 'SSL',
      'ssl.truststore.location': join(folder, 'trusted.crt'),
      'ssl.keystore.location': own.pemFile,
    });
  const senders = [await SteadySender.start(open, topic)];
  context.after(() => Promise.allSettled(senders.map((sender) => sender.finish())));

  await cluster.roll({ brokers: ['OPEN', 'SECURE'], controllers: ['QUORUM', 'QUORUM_TLS'] });
  senders.push(await SteadySender.start(await secureClient(first.issue('sender', withoutKeyId)), topic));
  await cluster.roll({ brokers: ['SECURE', 'OPEN'], controllers: ['QUORUM_TLS', 'QUORUM'] });
  await senders[0]!.finish();
  const secured: Layout = { brokers: ['SECURE'], controllers: ['QUORUM_TLS'] };
  await cluster.roll(secured);
  assert.deepEqual(cluster.registered, [1, 1, 1]);

  // Open connections would hide a mistake. So a node restarts after each step, and all others must connect to it again.
  // The new authority has the name of the old one, and no certificate tells them apart by a key id.
  const second = Authority.create(folder, 'second', undefined, { subject: '/CN=first' });
  cluster.trust(first, second);
  await cluster.restart(1, secured);
  for (const id of [1, 2]) cluster.certify(id, second);
  await cluster.restart(2, secured);
  assert.deepEqual(
    cluster.warnings.filter((line) => /^(TLS handshake failed|new certificates)/.test(line)),
    [],
  );
  cluster.certify(3, second);
  second.issue('sender', withoutKeyId);
  cluster.trust(second);
  await cluster.restart(3, secured);
  const outdated = await secureClient(first.issue('outdated'));
  await assert.rejects(
    outdated.metadata([]).finally(() => outdated.close()),
    { name: 'ConnectionError' },
  );

  let acknowledged = 0;
  for (const sender of senders) acknowledged += await sender.finish();
  assert.deepEqual(await cluster.stop(), [acknowledged, acknowledged, acknowledged]);
});

test('processes form a cluster over mutual TLS, refuse other nodes, and notice a killed broker without waiting for its session', async (context) => {
  const controllers: string[] = [];
  for (const _ of ids) controllers.push(`127.0.0.1:${await reservePort()}`);
  const stores = pemSettings(first, first.issue('node'));
  const settings: Settings = {
    ...stores,
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
    'ssl.client.auth': 'required',
    'broker.session.timeout.ms': String(2 * longWaitMs),
  };
  const peers = await Promise.all(
    ids.map((id) =>
      caudalPeer({
        settings,
        args: ['--node-id', String(id), '--controller', controllers[id - 1]!, '--peers', controllers.join()],
      }),
    ),
  );
  context.after(() => Promise.all(peers.map((peer) => peer.remove())));
  await Promise.all(peers.map((peer) => peer.start()));
  const client = await clientWith(peers.map(({ bootstrap }) => bootstrap).join(), {
    'security.protocol': 'SSL',
    ...stores,
  });
  context.after(() => client.close());
  await untilVoters(client, ids.length, patienceMs);
  for (const stranger of [{}, { 'security.protocol': 'SSL', ...pemSettings(first) }]) {
    const refused = await clientWith(controllers.join(), stranger);
    await assert.rejects(
      refused.any().finally(() => refused.close()),
      { name: 'ConnectionError' },
    );
  }
  const metrics = await (await fetch(`http://${peers[0]!.admin}/metrics`)).text();
  assert.match(
    metrics,
    /^caudal_certificate_expiry_timestamp_seconds\{listener="CONTROLLER",store="keystore",subject="CN=node"\}/m,
  );
  const leaderId = (await describeQuorum(client))?.leaderId;
  await peers[ids.findLastIndex((id) => id !== leaderId)]!.kill();
  await eventually(
    () => client.retry(() => client.metadata([])),
    ({ brokers }) => brokers.length === 2,
    atOnceMs,
  );
});

test('a separate controller starts without the login for brokers, and says what it lacks', async () => {
  const warnings: string[] = [];
  const address = `127.0.0.1:${await reservePort()}`;
  const settings = {
    'node.id': '1',
    'process.roles': 'controller',
    'log.dirs': join(folder, 'controller'),
    listeners: `CONTROLLER://${address}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${address}`,
    'inter.broker.listener.name': 'SASL_SSL',
  };
  await (await startBroker(settings, { warnings })).stop();
  assert.match(warnings.join(), /this controller cannot connect to brokers/);
});
