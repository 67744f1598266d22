/**
 * Two brokers behind one port of Traefik, with the certificates of a company. KafkaJS is outside of Kubernetes, and trusts only the
 * authority of the company. In place of DNS, each connection goes to the proxy on loopback.
 */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { after, before, describe, test } from 'node:test';
import { connect, type TLSSocket } from 'node:tls';
import kafkajs from 'kafkajs';
import { apiVersion } from '../../../../operator/api/v1alpha1/group.ts';
import { secretWith } from '../../../../operator/runtime/secrets.ts';
import { Authority, type Certified } from '../../../support/certificates.ts';
import type { Daemon } from '../../../support/kubernetes/daemon.ts';
import { startTraefik } from '../../../support/kubernetes/traefik.ts';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import { skipWithoutConda } from '../../../support/programs/conda-package.ts';
import { reservePort } from '../../../support/reserved-port.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { until, untilPasses } from '../../../support/until.ts';
import { gatewayDefinitions } from '../foreign-definitions.ts';
import type { Kube } from '../kube.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, clusterName, topic, untilWhole } from '../resources.ts';
import { secretOf } from '../secure-client.ts';
import type { StoryPlatform } from '../story-platform.ts';

const skip =
  (await skipOnOtherClusters('the proxy runs on this machine')) ||
  (await skipWithoutConda('traefik')) ||
  (await skipWithout('go'));
const domain = 'kafka.test';
const hosts = ['bootstrap', 'broker-1', 'broker-2'].map((name) => `${name}.${domain}`);
/** A node may need more than a minute to update a mounted Secret. */
const polling = { pauseMs: 1_000, limitMs: 240_000 };

function resources(port: number): readonly object[] {
  const gateway = { apiVersion: 'gateway.networking.k8s.io/v1', metadata: { name: 'public' } };
  const outside = {
    name: 'outside',
    type: 'TLSRoute',
    port: 9094,
    tls: true,
    authentication: 'tls',
    certificateSecretRef: { name: 'company' },
    clientCaSecretRef: { name: 'company' },
    route: { host: hosts[0], brokerHost: `broker-{id}.${domain}`, port, parentRef: gateway.metadata },
  };
  const access = [
    { topic: 'orders', operations: ['Read', 'Write'] },
    { group: 'shop', operations: ['Read'] },
  ];
  return [
    { ...gateway, kind: 'GatewayClass', spec: { controllerName: 'traefik.io/gateway-controller' } },
    {
      ...gateway,
      kind: 'Gateway',
      spec: {
        gatewayClassName: 'public',
        listeners: [{ name: 'tls', port, protocol: 'TLS', tls: { mode: 'Passthrough' } }],
      },
    },
    brokerCluster(
      {},
      {
        replicas: 2,
        listeners: [{ name: 'internal', port: 9092 }, outside],
        security: { authorization: true },
      },
    ),
    {
      apiVersion,
      kind: 'User',
      metadata: { name: 'shop' },
      spec: { clusterRef: { name: clusterName }, authentication: { type: 'tls' }, access },
    },
  ];
}

class ProxyClient {
  readonly #port: number;
  readonly #tls: { readonly ca: string; readonly cert: string; readonly key: string };

  constructor(
    port: number,
    authority: Authority,
    { certificate, key }: Pick<Certified, 'certificate' | 'key'>,
  ) {
    this.#port = port;
    this.#tls = { ca: authority.certificate, cert: certificate, key };
  }

  kafka(retries = 10): kafkajs.Kafka {
    return new kafkajs.Kafka({
      brokers: [`${hosts[0]}:${this.#port}`],
      socketFactory: ({ host, port, onConnect }) => {
        assert.equal(port, this.#port);
        return this.#connect(host).once('secureConnect', onConnect);
      },
      connectionTimeout: 30_000,
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { retries, maxRetryTime: 2_000 },
    });
  }

  /** True if each host has this certificate. Rejects if a handshake fails. */
  async sees({ certificate }: Certified): Promise<boolean> {
    for (const host of hosts) {
      const socket = this.#connect(host);
      await once(socket, 'secureConnect');
      const { fingerprint256 } = socket.getPeerCertificate();
      socket.destroy();
      if (fingerprint256 !== new X509Certificate(certificate).fingerprint256) return false;
    }
    return true;
  }

  async topics(): Promise<string[]> {
    const admin = this.kafka(0).admin();
    try {
      await admin.connect();
      return await admin.listTopics();
    } finally {
      await admin.disconnect();
    }
  }

  /** Reads the topic until it has brought `count` different values. */
  async read(count: number): Promise<ReadonlySet<string>> {
    const values = new Set<string>();
    const consumer = this.kafka().consumer({ groupId: 'shop', maxWaitTimeInMs: 200 });
    try {
      await consumer.connect();
      await consumer.subscribe({ topic: 'orders', fromBeginning: true });
      await consumer.run({ eachMessage: async ({ message }) => void values.add(String(message.value)) });
      await until(
        () => `${values.size} of ${count} records are read`,
        () => values.size >= count,
        polling,
      );
      return values;
    } finally {
      await consumer.disconnect();
    }
  }

  #connect(servername: string): TLSSocket {
    return connect({ ...this.#tls, host: '127.0.0.1', port: this.#port, servername });
  }
}

export function describeEdge(shared: StoryPlatform): void {
  describe('brokers behind one port, with the certificates of a company', {
    skip,
    concurrency: false,
  }, () => {
    let kube: Kube;
    let folder: string;
    let port: number;
    let authority: Authority;
    let client: ProxyClient;
    let traefik: Daemon | undefined;

    async function issue(name: string): Promise<Certified> {
      const server = authority.issue(name, { hosts: [`*.${domain}`] });
      const texts = { 'tls.crt': server.certificate, 'tls.key': server.key, 'ca.crt': authority.certificate };
      await kube.apply(secretWith({ name: 'company' }, texts));
      return server;
    }

    before(async () => {
      folder = await temporaryFolder('edge');
      port = await reservePort();
      authority = Authority.create(folder);
      client = new ProxyClient(port, authority, authority.issue('shop'));
      kube = shared.kube('caudal-e2e-edge');
      await kube.createNamespace();
      const created = await kube.kubectl(['create', '-o', 'name', '-f', await gatewayDefinitions()]);
      await kube.wait(
        'condition=Established',
        ...created.split('\n').filter((name) => name.startsWith('customresourcedefinition')),
      );
      traefik = await startTraefik({ ...shared.optionsOf(kube.namespace), port, folder });
      const first = await issue('first');
      await kube.apply(...resources(port));
      await untilWhole(kube);
      await kube.apply(topic('orders', 2));
      await kube.wait('condition=Ready', 'topic/orders', 'user/shop');
      // The proxy learns the endpoints of a Service a moment after the pods are ready.
      await untilPasses(async () => assert.ok(await client.sees(first)), {
        ...polling,
        isRetried: () => true,
      });
    });
    after(async () => {
      await traefik?.stop('SIGKILL');
      await kube?.kubectl(['delete', `brokercluster/${clusterName}`, '--wait=false', '--ignore-not-found']);
      // Their finalizers need the operator, which the end of all stories removes.
      await kube?.kubectl(['delete', 'users', '--all']);
      await removeFolder(folder);
    });

    test('a client keeps all its records through a renewal, and no broker restarts', async (context) => {
      assert.equal(await bootstrapOf(kube, 'outside'), `${hosts[0]}:${port}`);
      const starts = ['get', 'pods', '-l', 'caudal.dev/broker', '-o', 'jsonpath={..uid} {..containerID}'];
      const containers = await kube.kubectl(starts);
      const ledger = new Set<string>();
      const producer = client.kafka().producer({ allowAutoTopicCreation: false });
      context.after(() => producer.disconnect());
      const write = async (): Promise<void> => {
        const messages = [0, 1].map((partition) => ({ partition, value: String(ledger.size + partition) }));
        await producer.send({ topic: 'orders', messages });
        for (const { value } of messages) ledger.add(value);
      };
      await producer.connect();
      await write();
      const second = await issue('second');
      await until(
        'all brokers have the new certificate',
        () => write().then(() => client.sees(second)),
        polling,
      );
      await write();
      assert.deepEqual(await client.read(ledger.size), ledger);
      assert.equal(await kube.kubectl(starts), containers);
    });

    test('the Secret of a User works there too, and trusts the authority of the company', async () => {
      const {
        'ca.crt': trusted,
        'tls.crt': certificate = '',
        'tls.key': key = '',
      } = await secretOf(kube, 'shop');
      assert.equal(trusted, authority.certificate);
      assert.deepEqual(await new ProxyClient(port, authority, { certificate, key }).topics(), ['orders']);
    });

    test('a certificate of another authority, or with the name of the operator, is refused', async () => {
      const reserved = authority.issue('reserved', { subject: '/O=caudal.dev/CN=operator' });
      const foreign = Authority.create(folder, 'other').issue('foreign', { subject: '/CN=shop' });
      for (const refused of [reserved, foreign])
        await assert.rejects(
          new ProxyClient(port, authority, refused).topics(),
          /Closed connection|Connection error/,
        );
    });
  });
}
