/**
 * Three brokers with TLS, SCRAM and access rules, and a User whose clients have only its Secret. The test plays the part of cert-manager,
 * with the real definition of Certificate. ../long/security.long.test.ts secures a running cluster, and replaces its authorities.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { apiVersion } from '../../../../operator/api/v1alpha1/group.ts';
import { type BrokerCluster, brokerClusters, certificates } from '../../../../operator/runtime/resources.ts';
import { secretWith } from '../../../../operator/runtime/secrets.ts';
import { Authority } from '../../../support/certificates.ts';
import { patienceMs } from '../../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { example, fileOf } from '../example-files.ts';
import { certificateDefinition } from '../foreign-definitions.ts';
import type { Kube } from '../kube.ts';
import { brokers } from '../loaded-cluster.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, clusterName, topic } from '../resources.ts';
import { secretOf, type SecureSend, sendSecurely } from '../secure-client.ts';
import type { StoryPlatform } from '../story-platform.ts';

const skipIssuer =
  (await skipOnOtherClusters('the cluster may have its own cert-manager')) || (await skipWithout('go'));
const user = 'shop';
const withSecret = '--command-config /secret/client.properties';

interface Certificate {
  readonly spec: { readonly secretName: string; readonly dnsNames: string[]; readonly ipAddresses: string[] };
}

export function describeSecurity(shared: StoryPlatform): void {
  describe('a secured cluster', { concurrency: false }, () => {
    let kube: Kube;
    let folder: string;
    const outside = async (): Promise<SecureSend> => ({
      bootstrap: await bootstrapOf(kube, 'outside'),
      secret: await secretOf(kube, user),
      topic: 'orders',
    });

    before(async () => {
      folder = await temporaryFolder('issuer');
      kube = shared.kube('caudal-e2e-security');
      await kube.createNamespace();
    });
    after(async () => {
      await kube?.kubectl(['delete', brokers, '--wait=false', '--ignore-not-found']);
      await removeFolder(folder);
    });

    example(['security.yaml'], 'a pod produces and consumes with the Secret of its User', false, async () => {
      await kube.kubectl(['apply', '-f', fileOf('security.yaml')]);
      await kube.apply(topic('salaries', 3));
      await kube.wait('condition=Ready', brokers, 'topic/orders', 'topic/salaries', `user/${user}`);
      const script = `seq 1 10 | caudal produce orders ${withSecret}\ncaudal consume orders --from start --exit ${withSecret} | wc -l`;
      assert.equal((await kube.runPod({ secret: user }, script)).trim().split('\n').at(-1), '10');
    });

    test('the operator registers a Schema, and a pod with the Secret encodes a record with it', async () => {
      const spec = { clusterRef: { name: clusterName }, text: '"long"' };
      await kube.apply({ apiVersion, kind: 'Schema', metadata: { name: 'orders-value' }, spec });
      await kube.wait('condition=Ready', 'schema/orders-value');
      const script = [
        `echo 4711 | caudal produce orders --value-subject orders-value ${withSecret}`,
        `caudal consume orders --from start --exit --decode ${withSecret}`,
      ].join('\n');
      assert.match(await kube.runPod({ secret: user }, script), /^4711$/m);
    });

    // The brokers tell a source from their own cluster only after the login, so this needs no second cluster.
    test('a Mirror logs in with a file that reaches the running brokers', async () => {
      const { 'bootstrap.servers': bootstrapServers } = await secretOf(kube, user);
      const authentication = { type: 'scram-sha-512', secretName: user };
      const source = { bootstrapServers, tls: { secretName: user }, authentication };
      const spec = { clusterRef: { name: clusterName }, source, deletionPolicy: 'Delete' };
      await kube.apply({ apiVersion, kind: 'Mirror', metadata: { name: 'own' }, spec });
      await kube.wait('jsonpath={.status.conditions[?(@.type=="Ready")].reason}=OtherSource', 'mirror/own');
      const files = `${clusterName}-mirror-sources`;
      assert.deepEqual(Object.keys(await secretOf(kube, files)), ['own']);
      await kube.kubectl(['delete', 'mirror/own']);
      assert.deepEqual(await secretOf(kube, files), {});
    });

    // The nodes have no image of Apache Kafka. test/clients/examples/connect.long.test.ts runs the worker of this file.
    example(['connect.yaml'], 'the API server accepts the objects of Kafka Connect', false, async () => {
      const accepted = await kube.kubectl(['apply', '--dry-run=server', '-f', fileOf('connect.yaml')]);
      assert.equal(accepted.match(/\/connect created/g)?.length, 4, accepted);
    });

    test('a client outside of Kubernetes writes to its own topic, and to no other', async () => {
      const client = await outside();
      await sendSecurely({ ...client, retries: 5 });
      await assert.rejects(sendSecurely({ ...client, topic: 'salaries' }), /not authorized/i);
      await assert.rejects(
        sendSecurely({ ...client, secret: { ...client.secret, password: 'wrong' } }),
        /authentication failed/i,
      );
    });

    test('the admin port gives metrics to everybody, and the rest only for a token over TLS', async () => {
      const get = (scheme: string, path: string): Promise<string> =>
        kube.kubectl([
          'get',
          '--raw',
          `/api/v1/namespaces/${kube.namespace}/pods/${scheme}:main-1-0:9644/proxy${path}`,
        ]);
      assert.match(await get('http', '/metrics'), /^# HELP/);
      await assert.rejects(get('http', '/v1/brokers'), /Forbidden/);
      await assert.rejects(get('https', '/v1/brokers'), /Unauthorized|must be logged in/);
      // The operator has read the voters there.
      await kube.until<BrokerCluster>(brokerClusters, clusterName, ({ status }) => status?.voters === 3);
    });

    test('the certificate of an issuer reaches brokers and clients without a restart', {
      skip: skipIssuer,
    }, async () => {
      const starts = ['get', 'pods', '-l', 'caudal.dev/broker', '-o', 'jsonpath={..containerID}'];
      const [containers, definition] = await Promise.all([kube.kubectl(starts), certificateDefinition()]);
      await kube.kubectl(['create', '-f', definition]);
      await kube.wait('condition=Established', '-f', definition);
      await kube.patch(brokers, { security: { issuerRef: { name: 'company' } } });
      const { spec } = await kube.until<Certificate>(certificates, `${clusterName}-listeners`, () => true);
      const authority = Authority.create(folder);
      const { certificate, key } = authority.issue('kafka', {
        hosts: [...spec.dnsNames, ...spec.ipAddresses],
      });
      const texts = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority.certificate };
      await kube.apply(secretWith({ name: spec.secretName }, texts));
      await secretOf(kube, user, (found) => found['ca.crt'] === authority.certificate);
      const client = await outside();
      // Each node needs a moment to update the mounted Secret.
      for (const end = performance.now() + patienceMs; ; await sleep(1_000)) {
        const failure = await sendSecurely(client).catch((error: unknown) => error);
        if (failure === undefined) break;
        assert.ok(performance.now() < end, failure as Error);
      }
      assert.equal(await kube.kubectl(starts), containers);
    });

    test('the same client is refused after its User is deleted', async () => {
      const client = await outside();
      await kube.apply(secretWith({ name: 'copy' }, client.secret));
      await kube.kubectl(['delete', `user/${user}`]);
      await assert.rejects(
        kube.runPod({ secret: 'copy' }, `echo late | caudal produce orders ${withSecret}`),
        /invalid credentials/,
      );
      await assert.rejects(sendSecurely(client), /authentication failed/i);
    });
  });
}
