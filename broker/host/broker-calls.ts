// Sends a request to any broker of the cluster, this one included.

import type { BrokerId } from '../../common/base/brand.ts';
import { maxLevelOf, ownApisVersion } from '../core/metadata/features.ts';
import { isPeerFailure } from '../../common/peer/peer-connection.ts';
import type { Api } from '../../common/protocol/schema.ts';
import type { BrokerPeers } from './broker-peers.ts';
import type { MetadataView } from './metadata/metadata-view.ts';

export interface BrokerCallsOptions {
  readonly brokerId: BrokerId;
  readonly metadata: Pick<MetadataView, 'image'>;
  /** Undefined if there are no other brokers. */
  readonly peers: BrokerPeers | undefined;
}

const timeoutMs = 3_000;

export class BrokerCalls {
  readonly #options: BrokerCallsOptions;

  constructor(options: BrokerCallsOptions) {
    this.#options = options;
  }

  /** True for a broker of Apache Kafka, or of an older release. */
  lacksOwnApis(id: BrokerId, level = 1): boolean {
    const broker = this.#options.metadata.image().brokers.get(id);
    return broker !== undefined && maxLevelOf(broker.features, ownApisVersion) < level;
  }

  /** Resolves to undefined if the broker does not respond. `here` answers for this broker. */
  async ask<Request, Response>(
    to: BrokerId,
    api: Api<Request, Response>,
    request: Request,
    here: (request: Request) => Promise<Response>,
  ): Promise<Response | undefined> {
    return to === this.#options.brokerId ? here(request) : this.askOther(to, api, request);
  }

  async askOther<Request, Response>(
    to: BrokerId,
    api: Api<Request, Response>,
    request: Request,
    { negotiates = false }: { readonly negotiates?: boolean } = {},
  ): Promise<Response | undefined> {
    try {
      return await this.#options.peers?.call(to, api, { request, timeoutMs, negotiates });
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      return undefined;
    }
  }

  close(): void {
    this.#options.peers?.close();
  }
}
