// One real broker with the security settings of the operator, and with the files of a pod in a temporary folder.

import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { describeOwnLogin } from '../../../client/own-login.ts';
import * as names from '../../../operator/broker-cluster/objects/names.ts';
import { securitySettings } from '../../../operator/broker-cluster/security/security-settings.ts';
import type { BrokerCluster } from '../../../operator/runtime/resources.ts';
import { clientWith } from '../../support/brokers/tls-fixture.ts';
import { caudalCommand, startCaudal } from '../../support/caudal.ts';
import { wallMs } from '../../../common/base/brand.ts';
import { operatorCryptography } from '../../../operator/os/cryptography.ts';
import { dayMs, pairTexts, validity } from '../../../operator/runtime/authority.ts';
import type { CertificateRequest, KeyPair } from '../../../operator/runtime/cryptography.ts';
import { removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';

const defaults = { commonName: 'x', alternativeNames: [], ...validity(wallMs(Date.now()), dayMs) };
const issue = (request: Partial<CertificateRequest>, authority?: KeyPair): Promise<KeyPair> =>
  operatorCryptography.issue({ ...defaults, usages: ['client'], ...request }, authority);
const clusterCa = await issue({ commonName: 'cluster', usages: ['authority'] });
const teamCa = await issue({ commonName: 'team', usages: ['authority'] });
const serverAt = (host: string): Promise<KeyPair> =>
  issue({ alternativeNames: [host], usages: ['server'] }, clusterCa);

const root = await temporaryFolder('pod');
const certificates = join(root, names.certificatesFolder);
const tokens = join(root, names.tokensFolder, names.tokensFile);
await mkdir(certificates, { recursive: true });
await mkdir(join(root, names.tokensFolder));
await writeFile(tokens, `reader support ${'t'.repeat(32)}\n`);
for (const [name, text] of Object.entries({
  ...pairTexts('broker', await serverAt('*.main.kafka.svc')),
  ...pairTexts('listeners', await serverAt('127.0.0.1')),
  'cluster-ca.crt': clusterCa.certificate,
  'listener-plaintext2-clients.crt': teamCa.certificate,
}))
  await writeFile(join(certificates, name), text);

// The broker gives this name to its second --listener.
const listener = {
  name: 'plaintext2',
  tls: true,
  authentication: 'tls',
  clientCaSecretRef: { name: 'team', key: 'ca.crt', userNames: ['shop-*', 'a.b', 'op*'] },
};
const rendered = securitySettings({ spec: { listeners: [listener] } } as unknown as BrokerCluster, 'Required')
  .filter(([name]) => /admin|plaintext2/.test(name))
  .map(([name, value]) => [name, value.replace(names.certificatesFolder, certificates)] as const);
const address = `127.0.0.1:${await reservePort()}`;
const broker = await startCaudal({
  args: ['--listener', address],
  settings: {
    ...Object.fromEntries(rendered),
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT2:SSL',
    'admin.token.file': tokens,
  },
});
after(async () => {
  await broker.remove();
  await removeFolder(root);
});

async function principalOf(subject: Partial<CertificateRequest>, retryMs?: number): Promise<unknown> {
  const { certificate, key } = await issue(subject, teamCa);
  const settings = {
    'security.protocol': 'SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': certificate,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': clusterCa.certificate,
  };
  const client = await clientWith(address, settings, retryMs);
  try {
    return (await describeOwnLogin(client))?.principal;
  } finally {
    client.close();
  }
}

test('a listener accepts only the userNames of its authority', async () => {
  assert.equal(await principalOf({ commonName: 'shop-web' }), 'User:CN=shop-web');
  assert.equal(await principalOf({ commonName: 'a.b', organization: 'Shop' }), 'User:CN=a.b,O=Shop');
  for (const subject of [
    { commonName: 'billing-app' },
    { commonName: 'a-b' },
    { commonName: names.operatorSubject, organization: names.organization },
  ])
    await assert.rejects(principalOf(subject, 300), subject.commonName);
});

test('caudal check in a pod uses TLS, and trusts only the authority of the cluster', async () => {
  const env = { CAUDAL_ADMIN_LISTENER: broker.admin, [names.tokensVariable]: tokens };
  const check = (...args: string[]): ReturnType<typeof run> =>
    run(caudalCommand, ['check', ...args], { env });
  const bucket = await check('bucket');
  assert.equal(bucket.stdout.toString(), 'The broker has no bucket.\n', bucket.stderr);
  assert.match((await check('recovered', '--output=json')).stdout.toString(), /"recovered"/);
  assert.match((await check('bucket', '--admin', broker.admin)).stderr, /Use https/);
  await writeFile(join(certificates, 'cluster-ca.crt'), teamCa.certificate);
  assert.match((await check('bucket')).stderr, /cannot ask https:.*certificate/);
  assert.equal((await check('metrics')).code, 0);
});
