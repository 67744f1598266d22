/** The addresses, folder and command line of each broker of `caudal dev`. */
import { join } from 'node:path';

import { addressOf, type Endpoint } from '../../common/port/network.ts';
import type { DevOptions } from './dev-options.ts';
import { reserveFreePort, reservePort } from './free-port.ts';
import type { DevSecurity } from './security.ts';

export interface BrokerPlan {
  readonly id: number;
  readonly client: Endpoint;
  /** A listener without TLS and SASL, for the other brokers and for this command. Without security, it is `client`. */
  readonly internal: Endpoint;
  readonly admin: Endpoint;
  /** Undefined without a schema registry. */
  readonly registryUrl: string | undefined;
  /** The arguments after `caudal broker`. */
  readonly args: readonly string[];
}

interface Listeners extends Omit<BrokerPlan, 'args' | 'registryUrl'> {
  readonly registry: Endpoint | undefined;
  readonly controller: Endpoint | undefined;
}

const host = '127.0.0.1';
/** Distances from the port for clients. A broker on 9092 has its admin endpoint on 9644. */
const portOffsets = { client: 0, controller: 1, internal: 2, admin: 552, nextBroker: 100 } as const;

/** The registry avoids Confluent's port 8081, because a user may start another registry there once the broker runs. */
const usualRegistryPort = 9081;

/** Another `caudal dev` may have the usual port. Only a port that the user has named must be free. */
async function registryPortOf(id: number, { port, registryPort, consolePort }: DevOptions): Promise<number> {
  const first = registryPort ?? (port === 0 ? 0 : usualRegistryPort);
  if (first === 0) return reserveFreePort();
  const wanted = first + (id - 1) * portOffsets.nextBroker;
  if (registryPort !== undefined) return wanted;
  // With `--port 9081`, a broker takes the port later.
  const { nextBroker, ...offsets } = portOffsets;
  const mayCollide =
    port !== undefined &&
    Object.values(offsets).some((offset) => (port + offset - wanted) % nextBroker === 0);
  return !mayCollide && wanted !== consolePort && (await reservePort(wanted)) ? wanted : reserveFreePort();
}

async function listenersOf(id: number, options: DevOptions, isSecure: boolean): Promise<Listeners> {
  const isCluster = options.brokers > 1;
  // The default ports differ, so that a broker and a cluster can run at the same time.
  const { port: first = isCluster ? 9192 : 9092 } = options;
  const endpoint = async (offset: number): Promise<Endpoint> => ({
    host,
    port: first === 0 ? await reserveFreePort() : first + (id - 1) * portOffsets.nextBroker + offset,
  });
  const client = await endpoint(portOffsets.client);
  return {
    id,
    client,
    internal: isSecure ? await endpoint(portOffsets.internal) : client,
    controller: isCluster ? await endpoint(portOffsets.controller) : undefined,
    admin: await endpoint(portOffsets.admin),
    registry: options.registry === true ? { host, port: await registryPortOf(id, options) } : undefined,
  };
}

/** A temporary cluster is for tests: brokers and groups start at once. */
const temporarySettings = (brokers: number): Readonly<Record<string, number>> => ({
  'group.initial.rebalance.delay.ms': 0,
  // A new broker fills the first file with zeros, and syncs it.
  'log.wal.file.bytes': 4 << 20,
  'offsets.topic.num.partitions': brokers,
  'share.coordinator.state.topic.num.partitions': brokers,
  'transaction.state.log.num.partitions': brokers,
});

/** The console makes a deletion easy. But tests, which read JSON, may delete thousands of topics, and those would all keep their partitions. */
const undeleteSettings = { 'caudal.topic.undelete.ms': 86_400_000 };

function listenerArguments({ client, internal, controller }: Listeners, security?: DevSecurity): string[] {
  if (security === undefined)
    return [
      `--listener=${addressOf(client)}`,
      ...(controller ? [`--controller=${addressOf(controller)}`] : []),
    ];
  const listeners = [`CLIENTS://${addressOf(client)}`, `INTERNAL://${addressOf(internal)}`];
  if (controller !== undefined) listeners.push(`CONTROLLER://${addressOf(controller)}`);
  return [
    `--set=listeners=${listeners.join()}`,
    `--set=listener.security.protocol.map=CLIENTS:${security.protocol},INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT`,
    '--set=inter.broker.listener.name=INTERNAL',
    ...(controller ? ['--set=controller.listener.names=CONTROLLER'] : []),
    ...security.args,
  ];
}

function registryArguments({ registry }: Listeners, security?: DevSecurity): string[] {
  if (registry === undefined) return [];
  const address = `--set=caudal.registry.listener=${addressOf(registry)}`;
  return security === undefined ? [address] : [address, '--set=caudal.registry.security.listener=CLIENTS'];
}

/** `folder` has the data of all brokers. */
export async function planBrokers(
  options: DevOptions,
  folder: string,
  security: DevSecurity | undefined,
): Promise<readonly BrokerPlan[]> {
  const all: Listeners[] = [];
  while (all.length < options.brokers)
    all.push(await listenersOf(all.length + 1, options, security !== undefined));
  const peers = all.flatMap(({ controller }) => (controller ? [addressOf(controller)] : []));
  const isTemporary = options.dataDir === undefined;
  return all.map((listeners) => {
    const { id, client, internal, admin, registry } = listeners;
    const settings = Object.entries({
      // A laptop sleeps, and a test may move the clock.
      'caudal.clock.check.enable': 'false',
      ...(isTemporary ? temporarySettings(all.length) : {}),
      ...(isTemporary && options.output === 'json' ? {} : undeleteSettings),
      ...(all.length > 1 && { 'broker.rack': `zone-${'abcde'[id - 1]}` }),
      ...(registry !== undefined && { 'caudal.registry.adopt.topic': 'false' }),
      ...security?.settings,
      ...Object.fromEntries(options.set ?? []),
    });
    // The folder of a single broker also works with `caudal broker`, which may have stored another ID in it.
    const isWholeFolder = !isTemporary && all.length === 1;
    const args = [
      ...(isWholeFolder
        ? [`--data-dir=${folder}`]
        : [`--data-dir=${join(folder, String(id))}`, `--node-id=${id}`]),
      `--admin=${addressOf(admin)}`,
      ...(peers.length > 0 ? [`--peers=${peers.join()}`] : []),
      ...settings.map(([key, value]) => `--set=${key}=${value}`),
      ...listenerArguments(listeners, security),
      ...registryArguments(listeners, security),
    ];
    const registryUrl = registry && `${options.tls ? 'https' : 'http'}://${addressOf(registry)}`;
    return { id, client, internal, admin, registryUrl, args };
  });
}
