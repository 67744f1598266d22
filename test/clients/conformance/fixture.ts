/**
 * The environment of a conformance test file: one broker or a cluster, and the clients that its scenarios need, each started once. The
 * caller skips clients whose toolchain is missing, with the reason from `skipWithout`.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { patienceMs } from '../../support/patience.ts';
import { type Peer, type PeerName, type PeerOptions, startPeer } from '../../support/peer.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { type ClientKind, clientKinds, platformatic } from './clients.ts';
import type { Client } from './commands.ts';
import type { GroupClient } from './group/member.ts';

const servePollMs = 50;

/** A broker, or a cluster of several. */
interface Brokers {
  /** `host:port`, or several of them with commas. */
  readonly bootstrap: string;
  remove(): Promise<void>;
}

export class Fixture<B extends Brokers = Peer> {
  /** The tested broker: Caudal or Apache Kafka. Or a cluster. */
  readonly peer: B;
  readonly #clients = new Map<string, Promise<GroupClient>>();
  readonly #apart: GroupClient[] = [];

  constructor(peer: B) {
    this.peer = peer;
  }

  /** Uses the default peer of this run, unless `name` is given. */
  static async start(options?: PeerOptions, name?: PeerName): Promise<Fixture> {
    return new Fixture(await startPeer(options, name));
  }

  /** Returns the shared instance of a client. */
  client(kind: ClientKind): Promise<GroupClient> {
    return this.#instance(kind.name, kind);
  }

  #instance(name: string, kind: ClientKind): Promise<GroupClient> {
    let client = this.#clients.get(name);
    if (client === undefined) {
      client = kind.start(this.peer.bootstrap);
      this.#clients.set(name, client);
    }
    return client;
  }

  /** Starts a separate instance of a client, which the test may kill. */
  async clientApart(kind: ClientKind): Promise<GroupClient> {
    const client = await kind.start(this.peer.bootstrap);
    this.#apart.push(client);
    return client;
  }

  /** A client without further dependencies, for operations that the tested client does not support. */
  helper(): Promise<Client> {
    return this.#instance('helper', platformatic);
  }

  /**
   * Creates a topic and waits until each partition serves requests. Apache Kafka announces a leader before it accepts requests.
   * Clients retry then, but a writer with acks=0 would silently lose its records.
   */
  async servedTopic(topic: string, partitions = 1): Promise<void> {
    const helper = await this.helper();
    await helper.createTopic({ topic, partitions });
    for (let partition = 0; partition < partitions; partition++) {
      await this.#untilServed(helper, topic, partition);
    }
  }

  async #untilServed(helper: Client, topic: string, partition: number): Promise<void> {
    const deadline = performance.now() + patienceMs;
    for (;;) {
      try {
        await helper.listOffset(topic, partition, 'latest');
        return;
      } catch (error) {
        if (performance.now() > deadline) {
          throw error;
        }
        await sleep(servePollMs);
      }
    }
  }

  async close(): Promise<void> {
    const started = await Promise.allSettled(this.#clients.values());
    for (const outcome of started) {
      if (outcome.status === 'fulfilled') {
        await outcome.value.close();
      }
    }
    for (const client of this.#apart) {
      await client.kill();
    }
    await this.peer.remove();
  }
}

export type AnyFixture = Fixture<Brokers>;

/** Returns a unique topic name. */
export function topicName(prefix: string): string {
  return `${prefix.replaceAll(/[^A-Za-z0-9]/g, '')}-${randomBytes(4).toString('hex')}`;
}

/** All clients, with the reason to skip them or false. */
export async function clientsWithSkips(): Promise<{ kind: ClientKind; skip: string | false }[]> {
  return Promise.all(clientKinds.map(async (kind) => ({ kind, skip: await skipWithout(...kind.tools) })));
}

/** The reason to skip tests that need Apache Kafka's own programs, or false. */
export function skipWithoutJava(): Promise<string | false> {
  return skipWithout('java');
}
