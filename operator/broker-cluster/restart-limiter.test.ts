// Which cluster may restart its brokers next, if several clusters want to.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { SimClock } from '../../test/sim/world/sim-clock.ts';
import type { BrokerCluster } from '../runtime/resources.ts';
import type { BrokerFacts, ClusterFacts } from './facts.ts';
import type { ClusterPlan } from './plan/plan.ts';
import { RestartLimiter } from './restart-limiter.ts';
import { exampleCluster } from './testing/example-cluster.ts';

/** Three brokers for each cluster. All of them are ready, and their pods are outdated. */
class Clusters {
  /** Names of the clusters that were never ready. */
  readonly isNew = new Set<string>();
  readonly #statuses = new Map<string, number>();
  readonly #limiter = new RestartLimiter({
    clock: new SimClock({ nowMs: 0 }),
    stores: {
      of: () => ({ list: () => [...this.#statuses.keys()].map((name) => this.#cluster(name)) }),
    } as never,
  });

  constructor(...names: readonly string[]) {
    for (const name of names) this.#statuses.set(name, 2);
  }

  #cluster(name: string): BrokerCluster {
    const readyReplicas = this.#statuses.get(name)!;
    const status = { readyReplicas, ...(this.isNew.has(name) ? {} : { operatorVersion: '1' }) };
    return exampleCluster({ namespace: 'shop', name }, { spec: { replicas: 3 }, status });
  }

  /** Reconciles a cluster. Returns true if it may restart a broker. */
  reconcile(name: string): boolean {
    const brokers = [1, 2, 3].map(readyBroker);
    const wish = { broker: brokers[0]!, why: 'its pod template changed' };
    const plan = {
      steps: [{ do: 'restart', ...wish, together: [] }],
      restarts: { next: wish, together: [], outdated: [wish], waitsFor: '', updatesWaitFor: '' },
    } as unknown as ClusterPlan;
    const { steps } = this.#limiter.spread(
      this.#cluster(name),
      { brokers, nodes: new Map() } as unknown as ClusterFacts,
      plan,
    );
    this.#statuses.set(name, 3);
    return steps.length > 0;
  }
}

const readyBroker = (id: number): BrokerFacts =>
  ({
    id,
    pod: { metadata: {}, status: { conditions: [{ type: 'Ready', status: 'True' }] } },
  }) as unknown as BrokerFacts;

test('clusters that became outdated while they started do not wait for each other', () => {
  const clusters = new Clusters('a', 'b', 'c');
  const names = ['a', 'b', 'c', 'a', 'b', 'c'];
  const restarted = names.filter((name) => clusters.reconcile(name));
  assert.equal(new Set(restarted).size, 1, `restarted: ${restarted.join()}`);
});

test('a new cluster does not wait, and no other one waits for it', () => {
  const clusters = new Clusters('a', 'b', 'c');
  clusters.isNew.add('a').add('b');
  assert.deepEqual(
    ['a', 'b', 'c'].map((name) => clusters.reconcile(name)),
    [true, true, true],
  );
});
