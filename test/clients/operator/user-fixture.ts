/** The User controller with Kubernetes in memory, connected to a real broker. */
import assert from 'node:assert/strict';
import { type TestContext } from 'node:test';
import { monotonicMs, wallMs } from '../../../common/base/brand.ts';
import { systemClock } from '../../../common/os/clock.ts';
import type { StringMap } from '../../../operator/api/schema.ts';
import { userKind } from '../../../operator/api/v1alpha1/kinds.ts';
import { BrokerAccess } from '../../../operator/kafka/broker-access.ts';
import { KafkaUserAdmin } from '../../../operator/kafka/user-admin.ts';
import { operatorCryptography } from '../../../operator/os/cryptography.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { type ObjectKey } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  secrets,
  type User,
  users,
} from '../../../operator/runtime/resources.ts';
import { type Secret, textsOf } from '../../../operator/runtime/secrets.ts';
import { createUserController } from '../../../operator/user/controller.ts';
import { admit } from '../../../operator/admission.ts';
import { ControllerDriver } from '../../sim/operator/controller-driver.ts';
import { MemoryEvents } from '../../sim/operator/memory-events.ts';
import { MemoryKubernetes } from '../../sim/operator/memory-kubernetes.ts';
import { clusterKey, type UserBroker } from './user-broker.ts';

/** `name`, or `namespace/name` outside of the namespace of the cluster. */
export function keyFor(text: string): ObjectKey {
  const [name = '', namespace = clusterKey.namespace] = text.split('/').toReversed();
  return { namespace, name };
}

export class UserFixture {
  readonly kubernetes: MemoryKubernetes = new MemoryKubernetes();
  readonly events: MemoryEvents = new MemoryEvents();
  readonly driver: ControllerDriver = new ControllerDriver({ kubernetes: this.kubernetes });
  /** Added to the time of the operator, which starts at the real time. */
  laterMs = 0;
  readonly #broker: UserBroker;

  constructor(context: TestContext, broker: UserBroker) {
    const { kubernetes, events } = this;
    this.#broker = broker;
    kubernetes.create(brokerClusters, broker.cluster);
    kubernetes.create(secrets, broker.authorities);
    const access = new BrokerAccess({ stores: kubernetes });
    context.after(() => access.close());
    const clock = {
      ...systemClock,
      wall: () => wallMs(systemClock.wall() + this.laterMs),
      monotonic: () => monotonicMs(systemClock.monotonic() + this.laterMs),
    };
    const admin = new KafkaUserAdmin(access);
    this.driver.add(
      createUserController({
        kubernetes,
        stores: kubernetes,
        events,
        clock,
        admin,
        cryptography: operatorCryptography,
      }),
    );
  }

  /** Creates the User, or replaces its spec. */
  async apply(name: string, spec: object = {}): Promise<void> {
    const key = keyFor(name);
    const { object, errors } = admit(userKind, { metadata: key, spec: { clusterRef: clusterKey, ...spec } });
    assert.deepEqual(errors, []);
    const wanted = { ...(object as unknown as User), apiVersion: users.apiVersion, kind: users.kind };
    if (this.user(name) === undefined) this.kubernetes.create(users, wanted);
    else this.kubernetes.edit<User>(users, key, (user) => ({ ...user, spec: wanted.spec }));
    await this.driver.settle();
  }

  async delete(name: string): Promise<void> {
    this.kubernetes.remove(users, keyFor(name));
    await this.driver.settle();
    this.kubernetes.collectGarbage();
  }

  async editCluster(spec: object): Promise<void> {
    this.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
      ...cluster,
      spec: { ...cluster.spec, ...spec },
    }));
    await this.driver.settle();
  }

  user(name: string): User | undefined {
    return this.kubernetes.find<User>(users, keyFor(name));
  }

  ready(name: string): string {
    const condition = conditionOf(this.user(name)?.status?.conditions, 'Ready');
    return `${condition?.status} ${condition?.reason}`;
  }

  secret(name: string): StringMap {
    return textsOf(this.kubernetes.find<Secret>(secrets, keyFor(name)));
  }

  /** The topics that a new client with this Secret sees, or `refused`. */
  async seenWith(texts: StringMap): Promise<string> {
    const client = await this.#broker.connect(texts);
    return client.metadata(null).then(
      ({ topics }) =>
        topics
          .map(({ name }) => String(name))
          .filter((name) => !name.startsWith('__'))
          .sort()
          .join(),
      () => 'refused',
    );
  }
}
