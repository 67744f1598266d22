/**
 * A running open cluster is secured listener by listener, as docs/kubernetes/security.md describes it. Then its authorities are replaced. No send fails:
 * not those of the clients of the open listener, and not those of Users with a password or a certificate.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type BrokerCluster, brokerClusters } from '../../../../operator/runtime/resources.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import type { Kube } from '../kube.ts';
import { brokers, LoadedCluster } from '../loaded-cluster.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, clusterName, topic, untilWhole } from '../resources.ts';
import { secretOf, sendSecurely } from '../secure-client.ts';
import { StoryPlatform } from '../story-platform.ts';

const skip = (await skipOnOtherClusters()) || (await skipWithout('java', 'go', 'python'));
const internal = { name: 'internal', type: 'Internal', port: 9092 };
const secure = [
  { ...internal, tls: true, authentication: 'scram-sha-512' },
  { name: 'password', type: 'NodePort', port: 9100, tls: true, authentication: 'scram-sha-512' },
  { name: 'certificate', type: 'NodePort', port: 9200, tls: true, authentication: 'tls' },
];
/** Each has the name of its listener. */
const users = { password: 'scram-sha-512', certificate: 'tls' };

const user = ([name, type]: readonly [string, string]): object => ({
  apiVersion: 'caudal.dev/v1alpha1',
  kind: 'User',
  metadata: { name },
  spec: {
    clusterRef: { name: clusterName },
    listener: name,
    authentication: { type },
    access: [{ topic: 'private', operations: ['Write'] }],
  },
});

describe('from an open cluster to a secured one', { skip }, () => {
  const shared = new StoryPlatform();
  let kube: Kube;
  let cluster: LoadedCluster;

  before(async () => {
    await shared.start();
    kube = shared.kube('caudal-e2e-security');
    await kube.install();
    cluster = await LoadedCluster.start(kube);
  });
  after(async () => {
    await cluster?.stop();
    await shared.stop();
  });

  const untilSecurity = (holds: (security: NonNullable<BrokerCluster['status']>['security']) => boolean) =>
    kube.until<BrokerCluster>(brokerClusters, clusterName, ({ status }) => holds(status?.security));

  /** Both Users send until `work` has ended, each time on new connections and with their current Secret. Returns the number of rounds. */
  async function sendingDuring(work: Promise<unknown>, retries: number): Promise<number> {
    const ended = work.then(() => true);
    for (let rounds = 1; ; rounds++) {
      for (const name of Object.keys(users)) {
        const secret = await secretOf(kube, name);
        await sendSecurely({
          bootstrap: secret['bootstrap.servers'] ?? '',
          secret,
          topic: 'private',
          retries,
        });
      }
      if (await Promise.race([ended, sleep(250, false)])) return rounds;
    }
  }

  test('brokers get TLS, new listeners and access rules, while the open listener stays in use', async () => {
    await kube.patch(brokers, {
      listeners: [...secure, { name: 'outside', type: 'NodePort', port: 9094 }],
      security: { authorization: true, superUsers: ['ANONYMOUS'], authorityOverlapSeconds: 15 },
    });
    for (const step of ['Offered', 'Used', 'Required']) {
      await untilSecurity((security) => security?.nodeTls === step);
      await cluster.goesOn();
    }
    await cluster.untilWhole();
  });

  test('no send on the open listener has failed, and no record is lost', async (context) => {
    context.diagnostic(await cluster.verify());
  });

  test('Users send while the open listener is removed', async (context) => {
    await kube.apply(topic('private', 3), ...Object.entries(users).map(user));
    await kube.wait('condition=Ready', 'topic/private', ...Object.keys(users).map((name) => `user/${name}`));
    await kube.patch(brokers, { listeners: secure, security: { superUsers: null } });
    context.diagnostic(`${await sendingDuring(untilWhole(kube), 20)} rounds`);
    await assert.rejects(bootstrapOf(kube, 'outside'), /the listener outside has no address/);
  });

  test('the authorities are replaced without a restart, and no client needs a second attempt', async (context) => {
    const old = await secretOf(kube, 'certificate');
    const pods = await cluster.podUids();
    await kube.kubectl(['annotate', brokers, 'caudal.dev/replace-authority=test']);
    const phases = async (): Promise<void> => {
      for (const phase of ['Trusting', 'Signing', undefined])
        await untilSecurity((security) => security?.replacement === phase);
      await secretOf(kube, 'certificate', (texts) => !texts['ca.crt']?.includes(old['ca.crt']!));
      await sleep(10_000);
    };
    context.diagnostic(`${await sendingDuring(phases(), 0)} rounds`);
    const current = await secretOf(kube, 'certificate');
    const client = { bootstrap: current['bootstrap.servers'] ?? '', topic: 'private' };
    await assert.rejects(sendSecurely({ ...client, secret: { ...old, 'ca.crt': current['ca.crt'] ?? '' } }), {
      name: /^KafkaJS/,
      message: /alert|[Cc]losed connection|ECONNRESET|EPIPE/,
    });
    assert.deepEqual(await cluster.podUids(), pods);
  });

  test('a broker that restarts afterwards joins the others', async () => {
    await kube.kubectl(['delete', 'pod', `${clusterName}-2-0`]);
    await untilWhole(kube);
  });
});
