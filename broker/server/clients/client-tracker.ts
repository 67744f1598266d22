// Connects one connection with the table of clients. The connection looks up its client once, and again only if its client id, user or
// software changes. So a Produce or Fetch request costs a few comparisons and additions.
//
// These requests are not counted:
// - The requests before a login. They have no user, and strangers must not fill the table.
// - The requests that only brokers send, if the sender may act as a broker.
//
// Brokers also send each other a few requests that clients send too (`sharedApis`). On the listener between brokers, such a request
// adds no client if its sender may act as a broker, and has not named other software. The client id never decides that a sender is a
// broker.

import { type Principal, principalText } from '../../../common/base/principal.ts';
import { peerSoftware } from '../../../common/peer/peer-pool.ts';
import { apiKey } from '../../../common/protocol/api-keys.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { clientListLimits as limits } from '../../limits.ts';
import type { InFlightRequest } from '../connection/in-flight-request.ts';
import type { OldVersionError } from '../dispatch.ts';
import { claimsToBeFromBroker } from '../quota/route-quota.ts';
import type { ConnectionInfo } from '../request-context.ts';
import { ClientActivity } from './client-activity.ts';
import type { ClientTable } from './client-table.ts';

export interface ClientTracking {
  readonly table: ClientTable;
  readonly image: () => MetadataImage;
  /** True if the client may send the requests of brokers. */
  readonly mayActAsBroker: (connection: ConnectionInfo) => boolean;
  /** False for all listeners of a broker that is a cluster of its own. */
  readonly isBetweenBrokers: (listener: string) => boolean;
}

/** OffsetCommit relays the commits of old clients. */
const sharedApis: ReadonlySet<string> = new Set([
  'DescribeLogDirs',
  'DescribeReplica',
  'DescribeSharePartitions',
  'DescribeTopicReaders',
  'ListOffsets',
  'OffsetCommit',
  'OffsetFetch',
  'OffsetForLeaderEpoch',
]);

/** Brokers also send Produce for dead letters, and Metadata for newer leaders, but only the latest versions. */
const isShared = ({ route: { api }, apiKey: key, apiVersion }: InFlightRequest): boolean =>
  key === apiKey.Produce || key === apiKey.Metadata
    ? apiVersion === api.stableVersion
    : sharedApis.has(api.name);

const brokerSoftware = `${peerSoftware.clientSoftwareName} ${peerSoftware.clientSoftwareVersion}`;

export const precedesLogin = (key: number): boolean =>
  key === apiKey.ApiVersions || key === apiKey.SaslHandshake || key === apiKey.SaslAuthenticate;

export class ClientTracker {
  readonly #tracking: ClientTracking;
  readonly #connection: ConnectionInfo;
  /** Undefined before the first counted request, and while the table has no room. */
  #activity: ClientActivity | undefined;
  // The values at the last lookup.
  #clientId: string | null = null;
  #principal: Principal | undefined;
  #software = '';
  /** A client that was not admitted tries again at this time. */
  #retryMs = Infinity;
  /** A quota charges the first request of a connection before its client is known. */
  #earlyPauseMs = 0;

  constructor(tracking: ClientTracking, connection: ConnectionInfo) {
    this.#tracking = tracking;
    this.#connection = connection;
  }

  /** Called before the handler. Returns undefined for a request that is not counted. */
  onRequest(request: InFlightRequest): ClientActivity | undefined {
    const { clientId, receivedAt, route } = request;
    if (precedesLogin(request.apiKey)) return undefined;
    const isFromBroker =
      claimsToBeFromBroker(route.quota, request.body, request.apiVersion) &&
      this.#tracking.mayActAsBroker(this.#connection);
    if (isFromBroker) return undefined;
    if (!this.#isCurrent(clientId, receivedAt)) {
      if (this.#mayBeFromBroker(request)) return undefined;
      this.#lookUp(clientId, receivedAt);
    }
    this.#activity?.onRequest(request);
    if (this.#earlyPauseMs > 0) {
      this.#activity?.onPaused(this.#earlyPauseMs);
      this.#earlyPauseMs = 0;
    }
    return this.#activity;
  }

  /** The connection closes without a response, because the listener does not serve this old version. */
  onRefusedVersion({ clientId, api, version }: OldVersionError, now: number): void {
    if (!this.#isCurrent(clientId, now)) this.#lookUp(clientId, now);
    this.#activity?.onRefusedVersion(api, version, now);
  }

  onPaused(ms: number): void {
    if (this.#activity === undefined) this.#earlyPauseMs += ms;
    else this.#activity.onPaused(ms);
  }

  close(): void {
    if (this.#activity === undefined) return;
    const { client, instance } = this.#activity;
    if (instance !== undefined) instance.connections--;
    this.#tracking.table.leave(client);
    this.#activity = undefined;
  }

  #isCurrent(clientId: string | null, now: number): boolean {
    const { principal, clientSoftware } = this.#connection;
    return (
      clientId === this.#clientId &&
      principal === this.#principal &&
      clientSoftware === this.#software &&
      now < this.#retryMs
    );
  }

  #mayBeFromBroker(request: InFlightRequest): boolean {
    const { table, isBetweenBrokers, mayActAsBroker } = this.#tracking;
    const connection = this.#connection;
    return (
      isShared(request) &&
      (connection.clientSoftware === '' || connection.clientSoftware === brokerSoftware) &&
      isBetweenBrokers(connection.listenerName) &&
      mayActAsBroker(connection) &&
      !table.has(request.clientId ?? '', principalText(connection.principal))
    );
  }

  #lookUp(clientId: string | null, now: number): void {
    const { table, image } = this.#tracking;
    const { principal, clientSoftware, remoteAddress: address, listenerName: listener } = this.#connection;
    this.close();
    this.#clientId = clientId;
    this.#principal = principal;
    this.#software = clientSoftware;
    const client = table.join(clientId ?? '', principalText(principal), now);
    this.#retryMs = client === undefined ? now + limits.retryMs : Infinity;
    if (client === undefined) return;
    const instance = client.instanceAt({ address, listener, software: clientSoftware }, now);
    if (instance !== undefined) instance.connections++;
    this.#activity = new ClientActivity(client, instance, image);
  }
}
