/**
 * Three brokers that register with a controller among them, while an administrator creates topics through any of them. Processes are
 * killed, paused, cut off and stopped, and the controller moves.
 *
 * - The partitions of a dead broker have other leaders within half a second, those of a silent one within five.
 * - After CreateTopics, the broker that has answered knows the topic. No request is executed twice.
 * - A broker that stops cleanly leads nothing that another one could lead.
 * - In the end, all brokers are active and in sync.
 */
import { ConnectError } from '../../../common/port/network.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import { PeerPool } from '../../../common/peer/peer-pool.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
} from '../../../common/protocol/generated/create-topics.ts';
import { Violation } from '../../support/violation.ts';
import { SimWorld } from '../world/sim-world.ts';
import { clientPort } from './node-process.ts';
import { harmlessSilenceMs, SharedMetadata } from './shared-metadata.ts';
import { SimNode } from './sim-node.ts';

const checkMs = 50;
const leaderlessMsMax = { afterDeath: 500, afterSilence: 5_000 } as const;
const settlingMsMax = 30_000;
const requestMs = 20_000;

export class ClusterLife {
  readonly world: SimWorld;
  readonly shared: SharedMetadata;
  readonly nodes: readonly SimNode[];
  readonly #administrator: PeerPool;
  #topics = 0;
  readonly #producerIds = new Set<number>();

  constructor(seed: number) {
    this.world = new SimWorld(seed);
    this.shared = new SharedMetadata(this.world);
    this.nodes = [1, 2, 3].map((id) => new SimNode(this.world, this.shared, id));
    const { ports } = this.world.machine('10.0.0.9');
    this.#administrator = new PeerPool({ ports, clientId: 'administrator', connectTimeoutMs: 1_000 });
    this.world.watch(this.#administrate());
    this.world.watch(this.#watchLeaders());
    for (const node of this.nodes) this.world.watch(this.#allocateProducerIds(node));
  }

  get leader(): SimNode | undefined {
    return this.nodes.find((node) => node === this.shared.leader);
  }

  get topics(): number {
    return this.#topics;
  }

  /** Creates topics, one after the other. */
  async #administrate(): Promise<never> {
    for (let number = 0; ; number++) {
      await this.world.sleep(this.world.prng.below(500));
      const node = this.world.prng.pick(this.nodes);
      const name = `topic-${number}`;
      const topic = createTopicsRequestTopic({ name, numPartitions: 2, replicationFactor: 3 });
      try {
        const to = { host: node.machine.address, port: clientPort };
        const request = createTopicsRequest({ topics: [topic], timeoutMs: requestMs });
        const response = await this.#administrator.call(to, createTopicsApi, {
          request,
          timeoutMs: requestMs,
        });
        const code = response.topics[0]?.errorCode;
        if (code === errorCode.TOPIC_ALREADY_EXISTS) throw new Violation(`${name} was created twice`);
        if (code !== errorCode.NONE) continue;
        if (node.process?.metadata.image().topics.visibleByName.has(name) === false)
          throw new Violation(`broker ${node.id} does not know the topic that it has created`);
        this.#topics++;
      } catch (error) {
        if (!(error instanceof ConnectError) && !(error instanceof PeerError)) throw error;
      }
    }
  }

  /** A broker requests producer ids, wherever the controller is. */
  async #allocateProducerIds(node: SimNode): Promise<never> {
    for (;;) {
      await this.world.sleep(this.world.prng.below(2_000));
      const { process, id: brokerId } = node;
      if (process === undefined) continue;
      const { brokerEpoch } = process.life;
      const allocating = process.controller.propose('allocateProducerIds', { brokerId, brokerEpoch });
      // A killed process gets no response.
      const block = await Promise.race([allocating.catch(() => undefined), this.world.sleep(requestMs)]);
      if (block === undefined || block.errorCode !== errorCode.NONE) continue;
      if (this.#producerIds.has(block.producerIdStart)) throw new Violation('producer ids were given twice');
      this.#producerIds.add(block.producerIdStart);
    }
  }

  async #watchLeaders(): Promise<never> {
    for (;;) {
      await this.world.sleep(checkMs);
      const { image, servesSince } = this.shared;
      const now = this.world.timers.nowMs;
      for (const { id, process, diedAt, hasPower, silence } of this.nodes) {
        if (image.brokers.get(id)?.fenced !== false) continue;
        const isDead = process === undefined;
        if (!isDead && silence.untilMs !== Infinity) continue;
        const maxMs = isDead && hasPower ? leaderlessMsMax.afterDeath : leaderlessMsMax.afterSilence;
        const latestMs = Math.max(
          servesSince + leaderlessMsMax.afterDeath,
          (isDead ? diedAt : silence.fromMs) + maxMs,
        );
        if (now > latestMs)
          throw new Violation(
            `broker ${id} is not fenced within ${maxMs} ms of its ${isDead ? 'death' : 'silence'}`,
          );
      }
    }
  }

  async until(isTrue: () => boolean, failure: string): Promise<void> {
    const untilMs = this.world.timers.nowMs + settlingMsMax;
    while (!isTrue()) {
      if (this.world.timers.nowMs > untilMs) throw new Violation(failure);
      await this.world.sleep(checkMs);
    }
  }

  async settle(): Promise<void> {
    await this.until(
      () => this.nodes.every(({ id, process }) => process?.life.isActive === true && this.isActive(id)),
      'a broker is not active again',
    );
    const wanted = this.#topics + 3;
    await this.until(() => this.#topics >= wanted, 'no topics are created');
    const isInSync = (): boolean =>
      [...this.shared.image.topics.visibleByName.values()].every(({ partitions }) =>
        partitions.every(({ isr, replicas }) => isr.length === replicas.length),
      );
    await this.until(isInSync, 'a replica is not in sync again');
  }

  isActive(id: SimNode['id']): boolean {
    return this.shared.image.brokers.get(id)?.fenced === false;
  }

  /** Silences a node by `begin` and `end` for this time. */
  async silence(
    node: SimNode,
    durationMs: number,
    { begin, end }: Record<'begin' | 'end', () => void>,
  ): Promise<void> {
    node.beginSilence();
    begin();
    await this.world.sleep(durationMs);
    end();
    node.endSilence();
  }

  /** Stops the broker as SIGTERM does. */
  async stop(node: SimNode): Promise<void> {
    const { process } = node;
    const wasServing = this.shared.servesSince;
    node.isStopping = true;
    await process!.life.shutDown();
    if (this.shared.servesSince === wasServing) this.#assertLeadsNothing(node);
    node.kill();
  }

  #assertLeadsNothing({ id }: SimNode): void {
    for (const { partitions } of this.shared.image.topics.visibleByName.values())
      for (const { leader, isr } of partitions)
        if (leader === id && isr.some((other) => other !== id && this.isActive(other)))
          throw new Violation(`broker ${id} has stopped, but still leads partitions`);
  }
}

type Fault = (cluster: ClusterLife, node: SimNode) => Promise<void>;

const silences: readonly ((cluster: ClusterLife, node: SimNode, durationMs: number) => Promise<void>)[] = [
  (cluster, node, durationMs) =>
    cluster.silence(node, durationMs, {
      begin: () => node.machine.pause(),
      end: () => node.machine.resume(),
    }),
  (cluster, node, durationMs) =>
    cluster.silence(node, durationMs, {
      begin: () => {
        for (const { machine } of cluster.nodes) {
          cluster.world.network.cut(machine.address, node.machine.address);
          cluster.world.network.cut(node.machine.address, machine.address);
        }
      },
      end: () => cluster.world.network.heal(),
    }),
];

const longestMs = 9_000;

const faults: Readonly<Record<string, Fault>> = {
  kill: async ({ world }, node) => {
    node.kill();
    await world.sleep(world.prng.chance(0.3) ? 0 : world.prng.below(longestMs));
    node.start(false);
  },
  // Nobody learns that the command was executed.
  'kill of the controller after a commit': async ({ world, shared, leader }) => {
    await shared.nextCommit();
    if (leader?.process === undefined) return;
    leader.kill();
    await world.sleep(world.prng.below(longestMs));
    leader.start(false);
  },
  'power cut': async ({ world }, node) => {
    node.cutPower();
    await world.sleep(world.prng.below(longestMs));
    node.machine.powerOn();
    node.start(false);
  },
  'short silence': (cluster, node) =>
    cluster.world.prng.pick(silences)(cluster, node, cluster.world.prng.below(harmlessSilenceMs)),
  'long silence': (cluster, node) =>
    cluster.world.prng.pick(silences)(
      cluster,
      node,
      cluster.world.prng.between(harmlessSilenceMs, longestMs),
    ),
  // As on a host that is suspended.
  'all paused': async ({ world, nodes }) => {
    for (const { machine } of nodes) machine.pause();
    await world.sleep(world.prng.below(longestMs));
    for (const { machine } of nodes) machine.resume();
  },
  stop: async (cluster, node) => {
    await cluster.stop(node);
    await cluster.world.sleep(cluster.world.prng.below(longestMs));
    node.start(true);
  },
  'removed by mistake': async ({ leader }, { id: brokerId }) => {
    // Without a controller, nothing is removed.
    await leader?.process?.controller.propose('unregisterBroker', { brokerId }).catch(() => undefined);
  },
  'another controller': async ({ shared }, node) => shared.elect(node),
  'another controller after a commit': async ({ shared }, node) => {
    await shared.nextCommit();
    if (node.isReachable) shared.elect(node);
  },
};

/** Returns the number of topics that were created. Rejects when a check fails. */
export async function run(seed: number): Promise<number> {
  const cluster = new ClusterLife(seed);
  const { world } = cluster;
  const events: string[] = [];
  try {
    await world.run(async () => {
      await cluster.settle();
      for (let count = world.prng.between(2, 8); count > 0; count--) {
        const [name, fault] = world.prng.pick(Object.entries(faults));
        const node = world.prng.pick(cluster.nodes);
        events.push(
          `${(world.timers.nowMs / 1_000).toFixed(3)} s ${name}: ${node.id} (leader ${cluster.shared.leader?.id})`,
        );
        await fault(cluster, node);
        await world.sleep(world.prng.between(500, 3_000));
        if (world.prng.chance(0.5)) await cluster.settle();
      }
      await cluster.settle();
    });
  } catch (error) {
    const timeline = [...events, `${(world.timers.nowMs / 1_000).toFixed(3)} s failure`].join('\n  ');
    const command = `CAUDAL_SEED=${seed} node --test test/sim/broker-life/broker-life.test.ts`;
    throw new Violation(`${String(error)}\n  ${timeline}\nRepeat the run: ${command}`, { cause: error });
  }
  return cluster.topics;
}
