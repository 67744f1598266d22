// Requests from this broker to others, by broker id. Addresses come from the metadata.

import type { BrokerId } from '../../common/base/brand.ts';
import { endpointOn } from '../core/metadata/brokers.ts';
import { PeerError, type PeerPorts } from '../../common/peer/peer-connection.ts';
import { PeerPool, type PooledCall } from '../../common/peer/peer-pool.ts';
import type { Api } from '../../common/protocol/schema.ts';
import type { MetadataView } from './metadata/metadata-view.ts';

export interface BrokerPeersOptions {
  readonly ports: PeerPorts;
  readonly metadata: Pick<MetadataView, 'image'>;
  /** `inter.broker.listener.name`; undefined: the first listener of each broker. */
  readonly listenerName: string | undefined;
  readonly clientId: string;
}

const connectTimeoutMs = 5_000;

export class BrokerPeers {
  readonly #options: BrokerPeersOptions;
  readonly #pool: PeerPool;

  constructor(options: BrokerPeersOptions) {
    this.#options = options;
    this.#pool = new PeerPool({ ...options, connectTimeoutMs });
  }

  /**
   * Sends a request in the latest version of its API. Rejects with ConnectError if it was not sent, and with PeerError if its result is
   * unknown.
   */
  async call<Request, Response>(
    to: BrokerId,
    api: Api<Request, Response>,
    call: PooledCall<Request>,
  ): Promise<Response> {
    const { metadata, listenerName } = this.#options;
    const broker = metadata.image().brokers.get(to);
    const endpoint = broker && endpointOn(broker, listenerName);
    if (endpoint === undefined) throw new PeerError('closed', `broker ${to} has no address`);
    return this.#pool.call(endpoint, api, call);
  }

  close(): void {
    this.#pool.close();
  }
}
