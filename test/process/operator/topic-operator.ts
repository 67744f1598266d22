/** The Topic controller with Kubernetes in memory, connected to real brokers. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { Prng } from '../../../common/base/prng.ts';
import { systemClock } from '../../../common/os/clock.ts';
import { systemRandom } from '../../../common/os/random.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import type { TopicSpec } from '../../../operator/api/v1alpha1/topic.ts';
import { BrokerAccess } from '../../../operator/kafka/broker-access.ts';
import { ChangeFeed } from '../../../operator/kafka/change-feed.ts';
import { KafkaTopicAdmin } from '../../../operator/kafka/topic-admin.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { brokerClusters, type Topic, topics } from '../../../operator/runtime/resources.ts';
import { createTopicController } from '../../../operator/topic/controller.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { ControllerDriver } from '../../sim/operator/controller-driver.ts';
import { MemoryEvents } from '../../sim/operator/memory-events.ts';
import { MemoryKubernetes } from '../../sim/operator/memory-kubernetes.ts';
import { brokerCluster, namespace, topicResource } from '../../sim/operator/topic-fixture.ts';

export class TopicOperator {
  readonly kubernetes: MemoryKubernetes = new MemoryKubernetes();
  readonly events: MemoryEvents = new MemoryEvents();
  readonly driver: ControllerDriver;
  readonly #access: BrokerAccess;

  constructor(brokers: readonly CaudalPeer[], seed = 1) {
    const bootstrapServers = brokers.map(({ bootstrap }) => bootstrap).join();
    this.kubernetes.create(brokerClusters, {
      ...brokerCluster(),
      status: {
        brokers: brokers.map(({ admin }, index) => ({
          id: index + 1,
          pod: `main-${index + 1}-0`,
          ready: true,
          adminUrl: `http://${admin}`,
        })),
        listeners: [{ name: 'internal', type: 'Internal', bootstrapServers }],
      },
    });
    this.driver = new ControllerDriver({ kubernetes: this.kubernetes, prng: new Prng(seed) });
    this.#access = new BrokerAccess({ stores: this.kubernetes });
    const ports = { clock: systemClock, timers: systemTimers, random: systemRandom, logger: silentLogger };
    const seams = { ...ports, access: this.#access };
    this.driver.add(
      createTopicController({
        kubernetes: this.kubernetes,
        stores: this.kubernetes,
        events: this.events,
        admin: new KafkaTopicAdmin(seams),
        changes: new ChangeFeed(seams),
        clock: this.driver.clock,
        timers: systemTimers,
        random: systemRandom,
        logger: silentLogger,
      }),
    );
  }

  create(name: string, spec: Partial<TopicSpec> = {}): void {
    this.kubernetes.create(topics, topicResource(name, spec));
  }

  edit(name: string, spec: Partial<TopicSpec>): void {
    this.kubernetes.edit<Topic>(topics, { namespace, name }, (topic) => ({
      ...topic,
      spec: { ...topic.spec, ...spec },
    }));
  }

  remove(name: string): void {
    this.kubernetes.remove(topics, { namespace, name });
  }

  get(name: string): Topic | undefined {
    return this.kubernetes.find<Topic>(topics, { namespace, name });
  }

  ready(name: string): string {
    const ready = conditionOf(this.get(name)?.status?.conditions, 'Ready');
    return ready === undefined ? 'none' : `${ready.status} ${ready.reason}`;
  }

  message(name: string): string {
    return conditionOf(this.get(name)?.status?.conditions, 'Ready')?.message ?? '';
  }

  /** Runs passes in real time as they become due, until `reached` returns true. */
  async until(what: string, reached: () => boolean | Promise<boolean>): Promise<void> {
    const deadline = performance.now() + patienceMs;
    for (;;) {
      await this.driver.settle(10_000);
      if (await reached()) return;
      assert.ok(performance.now() < deadline, `timeout after ${patienceMs} ms, waiting until: ${what}`);
      const beginMs = performance.now();
      await sleep(10);
      await this.driver.elapse(performance.now() - beginMs);
    }
  }

  untilReady(name: string, state = 'True Reconciled'): Promise<void> {
    return this.until(`${name} ${state}, is ${this.ready(name)}`, () => this.ready(name) === state);
  }

  stop(): void {
    this.driver.stop();
    this.#access.close();
  }
}
