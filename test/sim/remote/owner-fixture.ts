/** Steps of the stories in which a second cluster, one broker on machine 4 or 5, meets the bucket of the first. */
import type { Broker } from '../../../broker/broker.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import { ObjectStoreError } from '../../../common/port/object-store.ts';
import { deleteRecordsApi, deleteRecordsRequest } from '../../../common/protocol/generated/delete-records.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { takePoint } from './restore-fixture.ts';
import { tiered, type TieredFixture } from './tiered-fixture.ts';

export const auto = 'caudal.remote.restore=auto';

export class SecondCluster {
  /** Undefined until it serves. */
  broker: Broker | undefined;
  readonly client: SimClient;
  readonly started: Promise<void>;
  #reason: () => string | undefined = () => undefined;

  constructor(
    { cluster }: TieredFixture,
    settings: readonly string[],
    id = 4,
    ports: Partial<BrokerPorts> = {},
  ) {
    const machine = cluster.machine(id);
    this.client = new SimClient(cluster.world.machine(`10.0.0.${30 + id}`), machine);
    this.started = startBroker(
      { address: machine.address, ports: { ...machine.ports, ...ports } },
      {
        settings: [...cluster.settings, ...settings],
        onWait: (reason) => (this.#reason = reason),
      },
    ).then((broker) => void (this.broker = broker));
    cluster.world.watch(this.started);
  }

  /** The text of its readiness probe while it starts. */
  get reason(): string {
    return this.#reason() ?? '';
  }

  get isHeld(): boolean {
    return this.reason.startsWith('the restore waits for a confirmation');
  }

  /** The setting that its reason offers. */
  get confirmation(): string {
    return /caudal\.remote\.restore\.takeover=[\w-]+/.exec(this.reason)![0];
  }

  async empty(topic: string = orders): Promise<void> {
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: -1 }] }];
    await this.client.cluster.askAdmin(deleteRecordsApi, deleteRecordsRequest({ topics, timeoutMs: 10_000 }));
  }
}

/** `orders` has four records that are only in the bucket, and `plain` is not tiered. */
export async function fill(fixture: TieredFixture, configs: Record<string, string> = {}): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, 1, { ...tiered, ...configs });
  await cluster.create('plain', 1);
  await fixture.writeObjects(2, 1, 2, 3);
  await cluster.client.produce('plain', ['a', 'b']);
  await takePoint(fixture);
}

/** The first cluster seems dead for a while, because its heartbeats fail. So the second one takes the bucket. */
export async function takeOver(
  fixture: TieredFixture,
  settings: readonly string[] = [],
): Promise<SecondCluster> {
  const { bucket } = fixture;
  bucket.onRequest = (operation, key) => {
    if (operation === 'put' && key.includes('/heartbeat')) throw new ObjectStoreError('throttled', 'cut off');
  };
  const second = new SecondCluster(fixture, [auto, ...settings]);
  await second.started;
  bucket.onRequest = () => {};
  return second;
}
