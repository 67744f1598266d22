/** Several brokers that form a cluster, each as a process of its own. */
import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { setTimeout as sleep } from 'node:timers/promises';
import { untilVoters } from '../../client/admin/quorum-description.ts';
import { removeFolder } from './process.ts';
import { type BrokerHost, type CaudalOptions, type CaudalPeer, caudalPeer, thisMachine } from './caudal.ts';
import { ownClient } from './own-client.ts';
import { patienceMs } from './patience.ts';
import { reservePort } from './reserved-port.ts';

const pollMs = 100;
/** Brokers on other hosts answer only health and metrics without a token. */
const tokenSettings = { 'admin.token.file': fileURLToPath(new URL('admin-tokens.txt', import.meta.url)) };
export const adminToken = 'the-token-of-the-tests';

/** Waits until each broker answers that all replicas are in sync and all voters of the quorum run. */
export async function untilReplicated(brokers: Iterable<CaudalPeer>): Promise<void> {
  const deadline = performance.now() + patienceMs;
  for (const { admin } of brokers) {
    for (;;) {
      const response = await fetch(`http://${admin}/v1/safety/recovered`, {
        headers: { authorization: `Bearer ${adminToken}` },
      });
      const answer = await response.text();
      if (response.ok && (JSON.parse(answer) as { recovered: boolean }).recovered) break;
      assert.ok(performance.now() < deadline, `not everything is replicated: ${answer.slice(0, 2_000)}`);
      await sleep(pollMs);
    }
  }
}

export interface ClusterOptions extends Pick<CaudalOptions, 'program' | 'registry'> {
  /** Settings of single brokers, such as another rack. */
  readonly settingsOf?: (id: number) => CaudalOptions['settings'];
  /** Further arguments of single brokers, such as a second listener. */
  readonly argsOf?: (id: number) => readonly string[];
  /** Default: temporary folders. */
  readonly dataFolderOf?: (id: number) => string;
  /** Default: all brokers. */
  readonly voters?: number;
}

export class CaudalCluster {
  /** By node id, from 1 on. */
  readonly brokers: ReadonlyMap<number, CaudalPeer>;
  /** Addresses of the controllers. */
  readonly controllers: readonly string[];

  private constructor(brokers: ReadonlyMap<number, CaudalPeer>, controllers: readonly string[]) {
    this.brokers = brokers;
    this.controllers = controllers;
  }

  /**
   * `size` is odd. Each broker is in a zone of its own, and on the host that `hostOf` returns. Resolves when all of them serve, and
   * vote in the metadata quorum.
   */
  static async start(
    size: number,
    settings: CaudalOptions['settings'] = {},
    hostOf: (id: number) => BrokerHost = () => thisMachine,
    { settingsOf, argsOf, dataFolderOf, voters = size, ...more }: ClusterOptions = {},
  ): Promise<CaudalCluster> {
    const controllers: string[] = [];
    while (controllers.length < size)
      controllers.push(`${hostOf(controllers.length + 1).address}:${await reservePort()}`);
    const brokers = new Map<number, CaudalPeer>();
    for (const [index, controller] of controllers.entries()) {
      const id = index + 1;
      const quorum = ['--node-id', String(id), '--controller', controller, '--peers', controllers.join(',')];
      const args = [...quorum, ...(argsOf?.(id) ?? [])];
      const own = {
        ...(hostOf(id) === thisMachine ? {} : tokenSettings),
        ...settings,
        'broker.rack': `zone-${id}`,
        ...settingsOf?.(id),
      };
      const folder = dataFolderOf && { dataFolder: dataFolderOf(id) };
      brokers.set(id, await caudalPeer({ ...more, ...folder, args, settings: own, host: hostOf(id) }));
    }
    const cluster = new CaudalCluster(brokers, controllers);
    try {
      await Promise.all([...brokers.values()].map((broker) => broker.start()));
      const client = ownClient(cluster.bootstrap);
      await untilVoters(client, voters, patienceMs).finally(() => client.close());
      return cluster;
    } catch (error) {
      await cluster.remove();
      throw error;
    }
  }

  get bootstrap(): string {
    return Array.from(this.brokers.values(), ({ bootstrap }) => bootstrap).join();
  }

  broker(id: number): CaudalPeer {
    const broker = this.brokers.get(id);
    if (broker === undefined) throw new Error(`there is no broker ${id}`);
    return broker;
  }

  untilReplicated(): Promise<void> {
    return untilReplicated(this.brokers.values());
  }

  /** Deletes the data of a broker that does not run. */
  erase(id: number): Promise<void> {
    return removeFolder(this.broker(id).dataFolder);
  }

  async remove(): Promise<void> {
    await Promise.all([...this.brokers.values()].map((broker) => broker.remove()));
  }
}
