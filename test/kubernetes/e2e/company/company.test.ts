/** What a company brings to a real Kubernetes, and what must not harm it. The stories share one cluster and one operator, and break no node. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { readAuditLog } from '../../../support/kubernetes/audit-log.ts';
import type { Kube } from '../kube.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { operatorPod, type Pod } from '../pods.ts';
import { operatorNamespace, StoryPlatform } from '../story-platform.ts';
import { describeBundle } from './bundle.ts';
import { describeEdge } from './edge.ts';
import { describeRepair } from './repair.ts';
import { describeSafety } from './safety.ts';
import { describeTeams } from './teams.ts';
import { describeVolumes } from './volumes.ts';

describe('in a company', { skip: await skipOnOtherClusters() }, () => {
  const shared = new StoryPlatform();
  let kube: Kube;
  let first: Pod;

  before(async () => {
    await shared.start({ audit: true });
    kube = shared.kube(operatorNamespace);
    // The stories must not wait for each other's restarts.
    await kube.install(shared.environment.image, ['rollout.clustersAtOnce=10']);
    first = await operatorPod(kube);
  });
  after(() => shared.stop());

  describe('in separate namespaces', { concurrency: 3 }, () => {
    // The longest start first.
    describeSafety(shared);
    describeRepair(shared);
    describeVolumes(shared);
    describeEdge(shared);
    describeTeams(shared);
    describeBundle(shared);
  });

  test('the operator has never restarted', async () => {
    const { metadata, status } = await operatorPod(kube);
    assert.equal(metadata.uid, first.metadata.uid);
    assert.equal(status.containerStatuses[0]?.restartCount, 0);
  });

  test('the operator had the right for each of its requests', async () => {
    const all = await readAuditLog(shared.environment.cluster!.controlPlane.auditLog);
    const requests = all.filter(({ namespace }) => namespace === operatorNamespace);
    assert.ok(requests.some(({ resource }) => resource === 'statefulsets'));
    // Admission answers with 403 too, for example in a namespace that is being deleted.
    assert.deepEqual(
      requests.filter(({ code, message }) => code === 403 && /User ".*" cannot /.test(message)),
      [],
    );
  });
});
