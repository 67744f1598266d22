/** One of the two clusters of a story about mirrors, with its clients. */
import type { Cluster } from '../../../client/cluster.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { Violation } from '../../support/violation.ts';
import { Administrator } from '../scenario/administrator.ts';
import { ScenarioClient } from '../scenario/scenario-client.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { SimBucket } from '../world/sim-bucket.ts';
import type { SimWorld } from '../world/sim-world.ts';

export interface SideOptions {
  /** Default: 1. A story with three brokers takes several times as long. */
  readonly brokers?: 1 | 3;
  /** For all its brokers, each as `name=value`. */
  readonly settings?: readonly string[];
  /** True: the cluster has a bucket of its own. */
  readonly hasBucket?: boolean;
}

const pollMs = 20;

export class MirrorSide extends ScriptedCluster {
  /** Caudal's own client, which retries. */
  readonly cluster: Cluster;
  /** Sends each request once, to one broker. */
  readonly raw: ScenarioClient;
  readonly admin: Administrator;
  readonly bucket: SimBucket | undefined;

  constructor(
    world: SimWorld,
    subnet: string,
    { brokers = 1, settings = [], hasBucket = false }: SideOptions,
  ) {
    super({ world, subnet, ids: brokers === 1 ? [1] : [1, 2, 3] });
    this.settings.push(...settings);
    this.cluster = this.client.cluster;
    this.raw = new ScenarioClient(this);
    this.admin = new Administrator(this);
    this.bucket = hasBucket ? new SimBucket(world.timers, world.prng.fork()) : undefined;
    for (const machine of this.machines) machine.ownBucket = this.bucket;
  }

  /** The value of `bootstrap.servers` for a mirror of this cluster. */
  get bootstrapServers(): string {
    return this.machines.map(({ address }) => `${address}:${brokerPort}`).join();
  }

  /** The replica that leads the partition now. Undefined if the topic is missing, or no running broker leads. */
  leader(topic: string = orders, partition = 0): Replica | undefined {
    const id = this.brokers.size === 0 ? undefined : this.partitions(topic)[partition]?.leader;
    const replica = this.brokers.get(id ?? -1)?.replicas.visibleTopicByName(topic)?.replicas[partition];
    return replica?.leader === undefined ? undefined : replica;
  }

  /** Polls a condition. If it stays false, the story fails with `what` as a check, so a mutation test can expect that message. */
  async eventually(
    what: string,
    isTrue: () => boolean | Promise<boolean>,
    timeoutMs = 60_000,
  ): Promise<void> {
    const endMs = this.nowMs + timeoutMs;
    while (!(await isTrue())) {
      if (this.nowMs > endMs) throw new Violation(`not within ${timeoutMs} ms: ${what}`);
      await this.world.sleep(pollMs);
    }
  }
}
