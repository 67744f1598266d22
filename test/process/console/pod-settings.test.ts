// A real console with the variables and the file that the operator gives its pod, on a broker with TLS and passwords.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { get, type OutgoingHttpHeaders } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { consoleDeployment } from '../../../operator/broker-cluster/console/deployment.ts';
import type { PodSpec } from '../../../operator/broker-cluster/objects/objects.ts';
import { exampleCluster } from '../../../operator/broker-cluster/testing/example-cluster.ts';
import { basic, startConsole } from '../../support/console/console.ts';
import { start } from '../testing/library.ts';

/** `fetch` cannot set the header Host. */
const statusOf = (url: string, headers: OutgoingHttpHeaders): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    get(url, { headers, agent: false }, (response) => resolve(response.resume().statusCode)).on(
      'error',
      reject,
    );
  });

test('a user signs in through port-forward, each name of the Service and the Ingress, and through no other name', async (context) => {
  await using kafka = await start({ tls: true, users: { ada: 'secret' }, console: true });
  const { template } = consoleDeployment({
    cluster: exampleCluster({ namespace: 'shop', name: 'main' }),
    wanted: { pathPrefix: '/kafka', ingress: { host: 'tools.example.com', tlsSecretName: 'tools' } },
    listener: { name: 'users', type: 'Internal', port: 9093, tls: true, authentication: 'scram-sha-512' },
    trusted: kafka.ca!,
    defaults: { defaultImage: 'caudal' },
  }).spec;
  const file = join(kafka.dataDir, 'pod.properties');
  await writeFile(file, template.metadata.annotations['caudal.dev/client-properties']!);
  const { env = [] } = (template.spec as unknown as PodSpec).containers[0]!;
  const web = await startConsole(
    { bootstrap: kafka.bootstrapServers },
    {
      args: ['--command-config', file],
      env: Object.fromEntries(env.map(({ name, value }) => [name, value!])),
    },
  );
  context.after(() => web.stop());
  const login = basic('ada', 'secret');
  const visit = (origin: string, headers = login): Promise<number | undefined> =>
    statusOf(`${new URL(web.url).origin}/kafka/api/v1/cluster`, {
      ...headers,
      origin,
      host: new URL(origin).host,
    });
  const services = ['', '.shop', '.shop.svc', '.shop.svc.cluster.local'].map(
    (end) => `http://main-console${end}:8080`,
  );
  for (const origin of ['http://localhost:18080', 'https://tools.example.com', ...services])
    assert.equal(await visit(origin), 200, origin);
  assert.equal(await visit('https://other.example.com'), 403);
  assert.equal(await visit('https://tools.example.com', {}), 401);
  // The console of `startBroker` uses the same listener.
  const own = `${kafka.consoleUrl}api/v1/cluster`;
  assert.deepEqual([await statusOf(own, login), await statusOf(own, {})], [200, 401]);
});
