// Several installations of the operator in one Kubernetes cluster, in simulated time. In each namespace, the oldest installation
// that watches it does the work. The others write nothing except an Event that names the owner of a cluster. When the oldest one is
// uninstalled, another one takes over.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { installationLabel, namespacesAnnotation } from '../../../operator/api/v1alpha1/group.ts';
import { collectionPath } from '../../../operator/kube/resource-path.ts';
import { OperatorProcess } from '../../../operator/process/operator-process.ts';
import type { Controller } from '../../../operator/runtime/controller.ts';
import type { KubeObject, ResourceType } from '../../../operator/runtime/kubernetes.ts';
import { brokerClusters, configMaps, events, leases, topics } from '../../../operator/runtime/resources.ts';
import { SimClock } from '../world/sim-clock.ts';
import { SimRandom } from '../world/sim-random.ts';
import { SimTimers } from '../world/sim-timers.ts';
import { FaultyApiServer } from './faulty-api-server.ts';
import { ApiStorage } from './faulty/api-storage.ts';
import { FaultPlan } from './faulty/fault-plan.ts';
import { createMirrorController } from './faulty/mirror-controller.ts';
import { SimProcess } from '../world/sim-process.ts';
import { SimTransport } from './faulty/sim-transport.ts';

const leaseName = 'caudal-operator-caudal';

interface Installed {
  readonly operator: OperatorProcess;
  /** Writes other than those of its Lease and of Events, as `METHOD path`. */
  readonly writes: string[];
}

class Fixture {
  readonly timers = new SimTimers();
  readonly storage = new ApiStorage();
  readonly #server: FaultyApiServer;

  constructor() {
    const { timers, storage } = this;
    this.#server = new FaultyApiServer({
      storage,
      timers,
      plan: new FaultPlan(new Prng(1)),
      bookmarkMs: 60_000,
    });
  }

  create(type: ResourceType, metadata: KubeObject['metadata'], rest: object = {}): void {
    const { apiVersion, kind } = type;
    const place = { collection: collectionPath(type, ''), namespace: '', ...metadata };
    this.storage.create(place, { apiVersion, kind, metadata, ...rest });
  }

  /** As `helm install` does: the Lease is an object of the release. */
  install(namespace: string, created: string, namespaces: readonly string[] = []): Installed {
    const labels = { [installationLabel]: '' };
    const annotations = { [namespacesAnnotation]: namespaces.join(',') };
    this.create(leases, { namespace, name: leaseName, creationTimestamp: created, labels, annotations });
    const { timers } = this;
    const process = new SimProcess(namespace, timers);
    const writes: string[] = [];
    const transport = new SimTransport({
      server: this.#server,
      process,
      timers,
      prng: new Prng(2),
      onSend: ({ method, path }) => {
        if (method !== 'GET' && !/\/(?:leases|events)\b/.test(path)) writes.push(`${method} ${path}`);
      },
      onAnswer: () => undefined,
    });
    const random = new SimRandom(new Prng(3));
    const operator = new OperatorProcess(
      { transport, clock: new SimClock(timers), timers: process, random, logger: silentLogger },
      {
        namespaces,
        lease: { namespace, name: leaseName },
        identity: `operator of ${namespace}`,
        createControllers: (deps): readonly Controller[] => {
          deps.stores.of(brokerClusters);
          return [createMirrorController(deps, { timers: process, onViolation: assert.fail })];
        },
        onLost: () => undefined,
      },
    );
    operator.start();
    return { operator, writes };
  }

  async uninstall({ operator }: Installed, namespace: string): Promise<void> {
    void operator.stop();
    await this.run(5_000);
    this.storage.remove({ collection: collectionPath(leases, ''), namespace, name: leaseName });
  }

  topic(namespace: string, name: string): void {
    this.create(topics, { namespace, name }, { spec: { value: name } });
  }

  mirrored(): string[] {
    return this.storage.list(collectionPath(configMaps, '')).map(({ metadata }) => metadata.name);
  }

  notes(): string[] {
    return this.storage
      .list(collectionPath(events, ''))
      .map((event) => event as KubeObject & { readonly reason: string; readonly note: string })
      .filter(({ reason }) => reason === 'OtherInstallation')
      .map(({ note }) => note);
  }

  async run(ms: number): Promise<void> {
    await this.timers.run({ untilMs: this.timers.nowMs + ms });
  }
}

test('of two installations for all namespaces, the younger one writes nothing but an Event that names the owner', async () => {
  const fixture = new Fixture();
  fixture.create(brokerClusters, { namespace: 'red', name: 'main' });
  fixture.topic('red', 'before');
  const first = fixture.install('caudal', '2026-01-01T00:00:00Z');
  await fixture.run(5_000);
  const second = fixture.install('team-b', '2026-01-01T00:10:00Z');
  await fixture.run(5_000);
  fixture.topic('team-b', 'after');
  await fixture.run(60_000);
  assert.ok(second.operator.isLeader, 'the second one holds its own lease');
  assert.deepEqual(second.writes, []);
  assert.ok(first.writes.length > 0);
  assert.deepEqual(fixture.mirrored(), ['before', 'after']);
  assert.equal(fixture.notes().length, 1);
  assert.match(fixture.notes()[0] ?? '', /^This cluster belongs to the operator in namespace caudal /);
});

test('the second installation takes over when the first is uninstalled, but not while it is upgraded', async () => {
  const fixture = new Fixture();
  const first = fixture.install('caudal', '2026-01-01T00:00:00Z');
  const second = fixture.install('team-b', '2026-01-01T00:10:00Z');
  await fixture.run(5_000);
  void first.operator.stop();
  fixture.topic('red', 'waits');
  await fixture.run(120_000);
  assert.deepEqual([fixture.mirrored(), second.writes], [[], []]);
  await fixture.uninstall(first, 'caudal');
  await fixture.run(5_000);
  assert.deepEqual(fixture.mirrored(), ['waits']);
});

test('installations for different namespaces work side by side', async () => {
  const fixture = new Fixture();
  const first = fixture.install('caudal', '2026-01-01T00:00:00Z', ['red']);
  const second = fixture.install('team-b', '2026-01-01T00:10:00Z');
  fixture.topic('red', 'of-the-first');
  fixture.topic('blue', 'of-the-second');
  await fixture.run(30_000);
  assert.deepEqual(fixture.mirrored().toSorted(), ['of-the-first', 'of-the-second']);
  const written = [first, second].map(({ writes }) => new Set(writes.join().match(/\/(red|blue)\//g)));
  assert.deepEqual(written, [new Set(['/red/']), new Set(['/blue/'])]);
});
