/**
 * Three brokers under the load of real clients outside of Kubernetes, and changes that they must survive. The load has writers and a
 * reader (load.ts), and a chain of consumer groups that copy records exactly once. Each change ends when the cluster is whole again, and
 * all clients have made progress.
 */
import assert from 'node:assert/strict';
import type { BrokerStatus } from '../../../operator/api/v1alpha1/broker-cluster.ts';
import { Chain } from '../../clients/transactions/chain.ts';
import type { Kube } from './kube.ts';
import { Load } from './load.ts';
import type { Platform } from './platform.ts';
import { bootstrapOf, brokerCluster, clusterName, topic, untilWhole } from './resources.ts';
import { doomedNode, onDoomedNode } from './story-platform.ts';

export const brokers: string = `brokercluster/${clusterName}`;
const partitions = 6;
const chainPauseMs = 1_000;

/** The internal topics have few partitions, so that a change of the size moves few replicas. */
export const threeBrokers = (spec: object = {}): object =>
  brokerCluster(
    { 'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3 },
    { replicas: 3, replaceLostAfterSeconds: 0, template: { spec: onDoomedNode }, ...spec },
  );

export class LoadedCluster {
  readonly load: Load;
  readonly #kube: Kube;
  readonly #chain: Chain;

  private constructor(kube: Kube, load: Load, chain: Chain) {
    this.#kube = kube;
    this.load = load;
    this.#chain = chain;
  }

  static async start(kube: Kube): Promise<LoadedCluster> {
    await kube.createNamespace();
    await kube.apply(threeBrokers(), topic('journal', partitions));
    await kube.wait('condition=Ready', brokers, 'topic/journal');
    const bootstrap = await bootstrapOf(kube, 'outside');
    const load = await Load.start({ bootstrap, topic: 'journal', partitions });
    return new LoadedCluster(kube, load, await Chain.start(bootstrap, chainPauseMs));
  }

  async goesOn(): Promise<void> {
    await Promise.all([this.load.goesOn(), this.#chain.goesOn()]);
  }

  async untilWhole(holds?: (broker: BrokerStatus) => boolean): Promise<readonly BrokerStatus[]> {
    const found = await untilWhole(this.#kube, holds);
    await this.goesOn();
    return found;
  }

  /** Changes the spec in a way that replaces each pod. */
  async roll(spec: object): Promise<void> {
    const before = await this.podUids();
    await this.#kube.patch(brokers, spec);
    await this.untilWhole();
    assert.deepEqual(
      (await this.podUids()).filter((uid) => before.includes(uid)),
      [],
    );
  }

  async scaleToFiveAndBack(): Promise<void> {
    const before = await this.podUids();
    for (const count of [5, 3]) {
      await this.#kube.kubectl(['scale', brokers, `--replicas=${count}`]);
      await this.untilWhole(({ voter, replicas = 0 }) => voter === true && replicas > 0);
    }
    assert.deepEqual(
      await this.podUids(),
      before,
      `one of the first three brokers was restarted\n${await this.#kube.describe()}`,
    );
  }

  /** The node of the first broker loses its power and its disk, and is deleted. */
  async loseNode({ cluster }: Platform): Promise<void> {
    const [before] = await this.untilWhole();
    assert.equal(before?.node, doomedNode);
    await cluster?.nodes.find(({ name }) => name === doomedNode)?.powerOff({ wipe: true });
    await this.#kube.kubectl(['delete', 'node', doomedNode]);
    await this.goesOn();
    const [after] = await this.untilWhole(({ node, voter }) => node !== doomedNode && voter === true);
    assert.deepEqual([after?.id, after?.zone], [before.id, before.zone]);
  }

  async podUids(): Promise<readonly string[]> {
    const pods = ['get', 'pods', '--selector', 'caudal.dev/broker'];
    return (await this.#kube.kubectl([...pods, '-o', 'jsonpath={.items[*].metadata.uid}'])).split(' ');
  }

  /** Checks all records, and stops the clients. Returns the counts, for the output of the test. */
  async verify(): Promise<string> {
    const [acknowledged, copied] = await Promise.all([this.load.verify(), this.#chain.verify()]);
    await this.stop();
    return `${acknowledged} records acknowledged, ${copied} copied exactly once`;
  }

  async stop(): Promise<void> {
    await Promise.all([this.load.stop(), this.#chain.stop()]);
  }
}
