// The client instances that a broker knows, with a limit on their number and their age. It needs no timer: readers remove old entries.
//
// - The key has the principal. So a user who knows the id of another's instance can neither end it nor replace its report.
// - A connection has only a few instances. So a client that invents ids evicts its own entries, and not those of others.
// - As in Kafka, the throttling of an instance is reset on another connection, and when the subscriptions change. Its report stays.

import type { MonotonicMs, WallMs } from '../../../../common/base/brand.ts';
import { boundedText } from '../../../../common/base/text/bounded-text.ts';
import { TelemetryInstance } from './telemetry-instance.ts';
import type { ClientTraits, SubscriptionSet } from './subscription-set.ts';
import type { InstanceIdentity, InstanceReport } from '../../../../common/admin-api/instance-report.ts';

export const instanceLimits = {
  /** As in Kafka. */
  instancesMax: 16_384,
  instanceBytesMax: 3_072,
  instancesPerConnectionMax: 4,
  /** A little more than the longest interval. */
  idleMsMax: 3_900_000,
  /** Characters that are kept of a client id. */
  clientIdLengthMax: 255,
} as const;

/** The sender of a request. */
export interface InstanceCaller extends InstanceIdentity {
  readonly connectionId: number;
  readonly port: number;
}

interface InstanceEntry {
  readonly instance: TelemetryInstance;
  readonly connectionId: number;
  /** Identifies the `SubscriptionSet` that the instance was matched with. A reference to that set would keep old patterns in memory. */
  readonly generation: number;
  readonly usedAt: MonotonicMs;
}

export const instanceKey = ({ instanceId, principal }: InstanceIdentity): string =>
  `${instanceId} ${principal}`;

export class InstanceTable {
  /** The least recently used entry is first. */
  readonly #entries = new Map<string, InstanceEntry>();
  readonly #keysOfConnection = new Map<number, Set<string>>();
  readonly #sizeMax: number;

  constructor(bytesMax: number = Infinity) {
    this.#sizeMax = Math.min(instanceLimits.instancesMax, bytesMax / instanceLimits.instanceBytesMax);
  }

  use(
    caller: InstanceCaller,
    subscriptions: SubscriptionSet,
    now: MonotonicMs,
    wall: WallMs,
  ): TelemetryInstance {
    const { generation } = subscriptions;
    const key = instanceKey(caller);
    const known = this.#entries.get(key);
    this.#remove(key);
    const isCurrent = known?.connectionId === caller.connectionId && known.generation === generation;
    const instance = isCurrent ? known.instance : renewed(known?.instance, caller, subscriptions, wall);
    const { connectionId } = caller;
    const keys = this.#keysOfConnection.get(connectionId) ?? new Set();
    if (keys.size >= instanceLimits.instancesPerConnectionMax) this.#remove(keys.values().next().value!);
    if (this.#entries.size >= this.#sizeMax) this.#remove(this.#entries.keys().next().value!);
    this.#keysOfConnection.set(connectionId, keys.add(key));
    this.#entries.set(key, { instance, connectionId, generation, usedAt: now });
    return instance;
  }

  size(now: MonotonicMs): number {
    this.#expire(now);
    return this.#entries.size;
  }

  /** The most recently used instance is first. */
  reports(now: MonotonicMs): InstanceReport[] {
    this.#expire(now);
    return [...this.#entries.values()].flatMap(({ instance }) => instance.report ?? []).reverse();
  }

  #expire(now: MonotonicMs): void {
    for (const [key, { usedAt }] of this.#entries) {
      if (now - usedAt <= instanceLimits.idleMsMax) return;
      this.#remove(key);
    }
  }

  #remove(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    const keys = this.#keysOfConnection.get(entry.connectionId)!;
    keys.delete(key);
    if (keys.size === 0) this.#keysOfConnection.delete(entry.connectionId);
  }
}

function renewed(
  before: TelemetryInstance | undefined,
  caller: InstanceCaller,
  subscriptions: SubscriptionSet,
  wall: WallMs,
): TelemetryInstance {
  const { instanceId, principal, address, softwareName, softwareVersion } = caller;
  const clientId = boundedText(caller.clientId, instanceLimits.clientIdLengthMax);
  const instance = new TelemetryInstance(
    { instanceId, principal, address, clientId, softwareName, softwareVersion },
    subscriptions.requestedFrom(traitsOf(caller)),
    before?.firstSeenAt ?? wall,
  );
  instance.report = before?.report;
  return instance;
}

const traitsOf = (caller: InstanceCaller): ClientTraits => ({
  client_id: caller.clientId,
  client_instance_id: caller.instanceId,
  client_software_name: caller.softwareName,
  client_software_version: caller.softwareVersion,
  client_source_address: caller.address,
  client_source_port: String(caller.port),
});
