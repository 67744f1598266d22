/** `caudal debug bundle` collects a namespace with one broker. Secrets and records are planted, and must not be in it. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { debugBundle, partOf, partsWith } from '../../../support/debug-bundle.ts';
import { kubernetesTools } from '../../../support/kubernetes/tools.ts';
import type { Kube } from '../kube.ts';
import { brokerCluster, topic } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';

const records = 'PLANTED-record-1\nPLANTED-record-2\n';
const spec = {
  replicas: 1,
  listeners: [{ name: 'internal', type: 'Internal', port: 9092 }],
  template: {
    metadata: { annotations: { 'example.org/login': 'PLANTED-annotation' } },
    spec: { containers: [{ name: 'broker', env: [{ name: 'AGENT_LOGIN', value: 'PLANTED-variable' }] }] },
  },
};

async function adminTokens(kube: Kube): Promise<string[]> {
  const { data } = await kube.get<{ data: { tokens: string } }>('secret/main-admin-tokens');
  const tokens = atob(data.tokens).match(/\S{16,}$/gm);
  assert.ok(tokens);
  return [data.tokens, ...tokens];
}

export function describeBundle(shared: StoryPlatform): void {
  describe('help in an incident', () => {
    test('the debug bundle has resources, Events, logs and metrics, but no secret and no record', async () => {
      const kube = shared.kube('caudal-e2e-bundle');
      await kube.createNamespace();
      await kube.apply(brokerCluster({}, spec), topic('orders', 1));
      await kube.wait('condition=Ready', 'brokercluster/main', 'topic/orders');
      await kube.runPod('main-bootstrap:9092', `printf '${records}' | caudal produce orders`);

      const bundle = await debugBundle(['--namespace', kube.namespace, '--timeout=2m'], {
        KUBECONFIG: shared.environment.kubeconfig,
        PATH: `${await kubernetesTools()}:${process.env['PATH']}`,
      });
      for (const [path, content] of Object.entries({
        'kubernetes/brokerclusters.json': /AGENT_LOGIN/,
        'kubernetes/topics.json': /"orders"/,
        'kubernetes/settings.json': /"listeners"/,
        'kubernetes/events.json': /main-1-0/,
        'kubernetes/operator-pods.json': /"operator"/,
        'pods/main-1-0/current.log': /caudal ready/,
        'pods/main-1-0/metrics.txt': /caudal_disk_state/,
        'pods/main-1-0/ready.json': /"checks"/,
        'pods/main-1-0/recovered.json': /"recovered"/,
      }))
        assert.match(partOf(bundle, path), content);
      for (const secret of ['PLANTED', ...(await adminTokens(kube))])
        assert.deepEqual(partsWith(bundle, secret), []);

      const read = await kube.runPod('main-bootstrap:9092', 'caudal consume orders --from start --max 2');
      assert.ok(read.includes(records), read);
      await kube.kubectl(['delete', 'namespace', kube.namespace, '--wait=false']);
    });
  });
}
