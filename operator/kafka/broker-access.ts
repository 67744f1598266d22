/**
 * Manages the connections to the brokers of each BrokerCluster, with the addresses from its status. They are opened on demand,
 * replaced when the addresses or the resource change, and closed when the cluster is deleted or off.
 *
 * Invariants:
 * - The result of `of` is for one reconciliation. Callers keep the key, not the connections.
 * - After `close` no connection is opened. A reconciliation that still runs gets an error, and no connection keeps the process
 *   alive.
 */
import { systemClientPorts } from '../../common/os/client-ports.ts';
import type { Endpoint } from '../../common/port/network.ts';
import { Cluster, type ClusterOptions } from '../../client/cluster.ts';
import { interBrokerPort } from '../broker-cluster/objects/names.ts';
import {
  adminUrlsOf,
  bootstrapOf,
  BrokersUnavailableError,
  type ClusterAvailability,
  availabilityOf,
} from '../runtime/brokers.ts';
import { keyOf, keyText, type ObjectKey } from '../runtime/kubernetes.ts';
import type { ObjectCache } from '../runtime/object-cache.ts';
import { type BrokerCluster, brokerClusters } from '../runtime/resources.ts';
import type { Stores } from '../runtime/store.ts';
import { AdminHttp } from './admin-http.ts';
import { OperatorIdentity } from './operator-identity.ts';

const options: Omit<ClusterOptions, 'bootstrap'> = {
  clientId: 'caudal-operator',
  connectTimeoutMs: 5_000,
  requestTimeoutMs: 15_000,
  // Short, since the work queue retries anyway and other objects wait for the worker.
  retryTimeoutMs: 2_000,
};

export interface BrokerConnections {
  /** Connections for the Kafka protocol. */
  readonly kafka: Cluster;
  /** Requests to the admin endpoints. */
  readonly admin: AdminHttp;
}

interface Entry extends BrokerConnections {
  readonly key: ObjectKey;
  /** The uid and addresses for which the connections were created. */
  readonly fingerprint: string;
}

const unavailableReasons: Readonly<Record<Exclude<ClusterAvailability, 'addressed'>, string>> = {
  missing: 'no such BrokerCluster exists',
  deleting: 'the BrokerCluster is being deleted',
  off: 'the BrokerCluster is off: its replicas are 0',
  starting: 'the brokers have no address yet',
};

export class BrokerAccess {
  readonly #stores: Stores;
  readonly #cache: ObjectCache | undefined;
  readonly #ports = systemClientPorts();
  readonly #entries = new Map<string, Entry>();
  #closed = false;

  /** `cache` has the Secrets with the identity of the operator. */
  constructor({ stores, cache }: { readonly stores: Stores; readonly cache?: ObjectCache }) {
    this.#cache = cache;
    this.#stores = stores;
  }

  /** Returns the connections of a cluster. Throws BrokersUnavailableError if the resource has no usable address. */
  of(key: ObjectKey): BrokerConnections {
    if (this.#closed) throw new BrokersUnavailableError('the operator is stopping');
    const entry = this.#current(this.#stores.of<BrokerCluster>(brokerClusters).get(key));
    if (typeof entry === 'object') return entry;
    throw new BrokersUnavailableError(`BrokerCluster ${keyText(key)}: ${unavailableReasons[entry]}`);
  }

  /** Returns the clusters with known addresses and their admin endpoints. Closes the connections to all others. */
  clusters(): readonly { readonly key: ObjectKey; readonly admin: AdminHttp }[] {
    if (this.#closed) return [];
    const entries = this.#stores
      .of<BrokerCluster>(brokerClusters)
      .list()
      .map((cluster) => this.#current(cluster))
      .filter((entry) => typeof entry === 'object');
    const present = new Set(entries);
    for (const [name, entry] of this.#entries) if (!present.has(entry)) this.#close(name);
    return entries;
  }

  /** Closes all connections permanently. */
  close(): void {
    this.#closed = true;
    for (const name of this.#entries.keys()) this.#close(name);
  }

  #current(cluster: BrokerCluster | undefined): Entry | Exclude<ClusterAvailability, 'addressed'> {
    const availability = availabilityOf(cluster);
    if (cluster === undefined) return 'missing';
    const key = keyOf(cluster);
    const name = keyText(key);
    if (availability !== 'addressed') {
      this.#close(name);
      return availability;
    }
    const urls = adminUrlsOf(cluster);
    const usesTls = cluster.status?.security?.nodeTls !== undefined;
    const bootstrap = usesTls
      ? urls.map((url) => `${URL.parse(url)?.hostname}:${interBrokerPort}`).join()
      : (bootstrapOf(cluster) ?? '');
    if (bootstrap === '') {
      this.#close(name);
      return 'starting';
    }
    const fingerprint = JSON.stringify([cluster.metadata.uid, bootstrap, urls]);
    const known = this.#entries.get(name);
    if (known?.fingerprint === fingerprint) return known;
    this.#close(name);
    const identity = new OperatorIdentity(this.#cache, key);
    const kafka = new Cluster(usesTls ? identity.secure(this.#ports) : this.#ports, {
      ...options,
      bootstrap: endpointsOf(bootstrap),
    });
    const entry: Entry = {
      key,
      fingerprint,
      kafka,
      admin: new AdminHttp(urls, (url) => identity.credentialsFor(url)),
    };
    this.#entries.set(name, entry);
    return entry;
  }

  #close(name: string): void {
    this.#entries.get(name)?.kafka.close();
    this.#entries.delete(name);
  }
}

/** Parses a comma-separated list of `host:port`, with IPv6 hosts in brackets. Skips invalid entries. */
export function endpointsOf(bootstrapServers: string): Endpoint[] {
  return bootstrapServers.split(',').flatMap((text) => {
    const found = /^\s*(?:\[(?<v6>[^\]]+)\]|(?<host>[^:\s]+)):(?<port>\d{1,5})\s*$/.exec(text)?.groups;
    const host = found?.['v6'] ?? found?.['host'];
    return host === undefined ? [] : [{ host, port: Number(found?.['port']) }];
  });
}
