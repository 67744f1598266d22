// The service account of a pod, from a folder like the one that the kubelet mounts.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { KubeAccess } from './kube-access.ts';
import { serviceAccount } from './service-account.ts';

test('a service account needs a token and an address, and each request has its present token and authority', async (context) => {
  const folder = await temporaryFolder('account');
  context.after(() => removeFolder(folder));
  const env = { KUBERNETES_SERVICE_HOST: '::1', KUBERNETES_SERVICE_PORT: '6443' };
  assert.equal(serviceAccount(env, folder), undefined);
  writeFileSync(join(folder, 'token'), '');
  writeFileSync(join(folder, 'namespace'), 'kafka\n');
  assert.equal(serviceAccount({}, folder), undefined);
  const access = new KubeAccess(() => serviceAccount(env, folder)!);
  assert.deepEqual([access.server.href, access.namespace], ['https://[::1]:6443/', 'kafka']);
  await assert.rejects(access.credentials(), /no credentials: ENOENT.*ca\.crt/);
  for (const version of ['first', 'second']) {
    writeFileSync(join(folder, 'token'), `${version}\n`);
    writeFileSync(join(folder, 'ca.crt'), version);
    assert.deepEqual(await access.credentials(), {
      tls: { ca: Buffer.from(version) },
      headers: { Authorization: `Bearer ${version}` },
      agent: undefined,
    });
  }
});
