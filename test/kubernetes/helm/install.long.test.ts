// The Helm chart on a real API server, without nodes. The first install creates the definitions and a cluster with topics at once,
// for all namespaces or for given ones, and nothing is stuck after an uninstall. The accounts of the chart have every right that
// they need, and need every right that they have: use-every-right.ts runs a scenario for each one, with the real operator and a
// real broker. Tests in test/support and test/kubernetes/e2e show that the pods start.

import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';

import { skipWithoutApiServer } from '../../support/kubernetes/packages.ts';
import { skipWithoutBrokerProcesses } from '../operator/broker-processes.ts';
import { forbidden, type Grant, rightsOf, unusedRights } from './rights.ts';
import { type ScenarioResults, useEveryRight } from './use-every-right.ts';

const skip = (await skipWithoutApiServer()) || (await skipWithoutBrokerProcesses());

/** No request uses this right directly. A plugin of the API server checks it when an owner reference blocks a deletion. */
const indirectRight = 'caudal: update brokerclusters/finalizers.caudal.dev';
/** The same plugin checks these when an object gets another owner. */
const adoptionRights = ['caudal: delete poddisruptionbudgets.policy', 'caudal: delete serviceaccounts'];
/** Only the API server of OpenShift checks this one. */
const hostRight = 'caudal: create routes/custom-host.route.openshift.io';

describe('the chart is installed, used and uninstalled', { skip, timeout: 600_000 }, () => {
  let results: ScenarioResults;

  before(async () => {
    results = await useEveryRight();
  });

  test('the uninstall hook deletes topics and groups of the release, and removes the finalizers of all others', (context) => {
    for (const [namespace, said] of Object.entries(results.releases)) {
      assert.match(said, new RegExp(`Topic ${namespace}/orders is deleted by its policy`));
      assert.match(said, new RegExp(`ConsumerGroup ${namespace}/brought is deleted by its policy`));
      assert.match(said, /the operator .* is stopped/);
      for (const kind of ['Topic', 'ConsumerGroup', 'Schema', 'Mirror'])
        assert.match(said, new RegExp(`${kind} ${namespace}/users no longer has the operator's finalizer`));
    }
    assert.deepEqual(Object.keys(results.releases), ['everywhere', 'confined']);
    context.diagnostic(JSON.stringify(results.tookMs));
  });

  test('the notes name the installation that already watches the namespaces', () => {
    const said = (namespace: string): string => results.notes[namespace]?.replaceAll(/\s+/g, ' ') ?? '';
    const words = 'ATTENTION: the operator in namespace';
    assert.ok(
      said('everywhere').includes(`${words} everywhere was installed first and also watches all namespaces`),
    );
    assert.ok(said('confined').includes(`${words} confined was installed first and also watches confined`));
  });

  test('no request was forbidden', () => {
    assert.deepEqual(forbidden(results.requests), []);
  });

  test('each right of each account is used', () => {
    const unused = unusedRights(results.grants, results.requests);
    assert.deepEqual(unused, [hostRight, ...adoptionRights, indirectRight]);
    const accounts = new Set(results.grants.map((grant) => grant.account));
    assert.deepEqual([...accounts].toSorted(), ['caudal', 'caudal-crds', 'caudal-release']);
    assert.ok(rightsOf(results.grants).size > 60);
  });

  test('an unused right is reported', () => {
    const rule = { apiGroups: ['', 'apps'], resources: ['pods', 'deployments'], verbs: ['list', 'update'] };
    const planted: Grant = { account: 'caudal', rule };
    const unused = unusedRights([...results.grants, planted], results.requests);
    assert.deepEqual(
      unused,
      [
        hostRight,
        'caudal: list deployments',
        'caudal: list pods.apps',
        ...adoptionRights,
        indirectRight,
        'caudal: update deployments',
        'caudal: update deployments.apps',
        'caudal: update pods',
        'caudal: update pods.apps',
      ].toSorted(),
    );
  });

  test('a missing right is reported, even if no request uses it directly', () => {
    const missed = forbidden(results.withoutRights);
    assert.ok(results.taken.includes(indirectRight));
    for (const [right, words] of [
      [results.taken[0]!, /cannot patch resource "topics\/status"/],
      ['caudal: patch configmaps', /cannot set blockOwnerDeletion/],
    ] as const)
      assert.ok(
        missed.some((line) => line.startsWith(right) && words.test(line)),
        `${right}: ${missed.join('\n')}`,
      );
  });
});
