// Registered brokers. A fenced broker stays registered, but gets no new replicas and no leadership. The broker epoch is the offset
// of the registration record, so each registration has a higher epoch.

import type { BrokerId, Uuid } from '../../../common/base/brand.ts';
import { assert } from '../../../common/base/assert.ts';
import type { BrokerRegistrationChangeRecord } from '../../../common/protocol/generated/record/broker-registration-change-record.ts';
import {
  registerBrokerRecord,
  type RegisterBrokerRecord,
} from '../../../common/protocol/generated/record/register-broker-record.ts';
import { Reader, type UnknownTag } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { SupportedFeature } from './features.ts';
import type { MetadataRecord } from './metadata-record.ts';

export interface BrokerEndpoint {
  /** Name of the listener. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** 0: PLAINTEXT, 1: SSL, 2: SASL_PLAINTEXT, 3: SASL_SSL. */
  readonly securityProtocol: number;
}

export interface BrokerImage {
  readonly id: BrokerId;
  readonly epoch: number;
  /** Changes at each start of the process. */
  readonly incarnationId: Uuid;
  readonly endpoints: readonly BrokerEndpoint[];
  readonly features: readonly SupportedFeature[];
  readonly rack: string | null;
  /** Null until the first heartbeat, and for brokers of Apache Kafka and of release 0.2.0. */
  readonly machine: string | null;
  readonly fenced: boolean;
  /**
   * The broker gives up its leaderships and joins no ISR, because it shuts down, is sick or cannot write to its disk. KRaft records have one field
   * for all cases: `inControlledShutdown`.
   */
  readonly isDemoted: boolean;
  readonly logDirs: readonly Uuid[];
  /** Log directories that get no new partitions (KIP-1066). Only brokers of Apache Kafka have any. Null if the broker has not told. */
  readonly cordonedLogDirs: readonly Uuid[] | null;
}

/** Caudal adds this tagged field to BrokerHeartbeat and RegisterBrokerRecord. Apache Kafka and older releases skip it. */
const machineTag = 10_000;

export function machineFields(machine: string | null): { unknownTags?: UnknownTag[] } {
  if (machine === null) return {};
  const writer = new Writer(64);
  writer.compactString(machine);
  return { unknownTags: [{ tag: machineTag, bytes: writer.toBytes() }] };
}

/** Throws ProtocolError. */
export function machineIn(tags: readonly UnknownTag[] | undefined): string | null {
  const field = tags?.find(({ tag }) => tag === machineTag);
  return field === undefined ? null : new Reader(field.bytes).compactString();
}

/** True if the broker has no log directory for new partitions. */
export const isCordoned = ({ logDirs, cordonedLogDirs }: BrokerImage): boolean =>
  (cordonedLogDirs?.length ?? 0) > 0 && logDirs.every((id) => cordonedLogDirs!.includes(id));

/** Returns the address of a broker for other brokers. Without a name, it is the first one. */
export const endpointOn = (
  { endpoints }: Pick<BrokerImage, 'endpoints'>,
  listenerName: string | undefined,
): BrokerEndpoint | undefined =>
  listenerName === undefined ? endpoints[0] : endpoints.find(({ name }) => name === listenerName);

/** Sorted by broker id. A cluster has few brokers, so each change copies the map. */
export type BrokersImage = ReadonlyMap<BrokerId, BrokerImage>;

export const emptyBrokers: BrokersImage = new Map();

/**
 * `shutting-down` is the state of a demoted broker that is not fenced, whatever the reason. The admin API shows these names. A demoted
 * broker still leads the partitions that no other broker can lead.
 */
export type BrokerState = 'active' | 'shutting-down' | 'fenced';

/** An unregistered broker counts as fenced. */
export function brokerStateOf(brokers: BrokersImage, id: BrokerId): BrokerState {
  const broker = brokers.get(id);
  if (broker === undefined || broker.fenced) return 'fenced';
  return broker.isDemoted ? 'shutting-down' : 'active';
}

export class BrokersDelta {
  readonly #before: BrokersImage;
  readonly changed: Map<BrokerId, BrokerImage | undefined> = new Map();

  constructor(before: BrokersImage) {
    this.#before = before;
  }

  register(record: RegisterBrokerRecord): void {
    const id = record.brokerId as BrokerId;
    this.changed.set(id, {
      id,
      epoch: record.brokerEpoch,
      incarnationId: record.incarnationId,
      endpoints: record.endPoints,
      features: record.features,
      rack: record.rack,
      machine: machineIn(record.unknownTags),
      fenced: record.fenced,
      isDemoted: record.inControlledShutdown,
      logDirs: record.logDirs,
      cordonedLogDirs: record.cordonedLogDirs,
    });
  }

  unregister(id: number): void {
    this.changed.set(id as BrokerId, undefined);
  }

  setFenced(id: number, fenced: boolean): void {
    const broker = this.#broker(id);
    this.changed.set(broker.id, { ...broker, fenced });
  }

  change(record: BrokerRegistrationChangeRecord): void {
    const broker = this.#broker(record.brokerId);
    this.changed.set(broker.id, {
      ...broker,
      fenced: record.fenced === 0 ? broker.fenced : record.fenced === 1,
      isDemoted: broker.isDemoted || record.inControlledShutdown === 1,
      logDirs: record.logDirs.length === 0 ? broker.logDirs : record.logDirs,
      cordonedLogDirs: record.cordonedLogDirs ?? broker.cordonedLogDirs,
    });
  }

  #broker(id: number): BrokerImage {
    const key = id as BrokerId;
    const broker = this.changed.has(key) ? this.changed.get(key) : this.#before.get(key);
    assert(broker !== undefined, 'the broker of a record must be registered');
    return broker;
  }

  toImage(): BrokersImage {
    if (this.changed.size === 0) return this.#before;
    const brokers = new Map(this.#before);
    for (const [id, broker] of this.changed) {
      if (broker === undefined) brokers.delete(id);
      else brokers.set(id, broker);
    }
    return new Map([...brokers].sort((a, b) => a[0] - b[0]));
  }
}

/** Returns the record of a broker in its present state. */
export const registrationRecord = (broker: BrokerImage): MetadataRecord => ({
  type: 'RegisterBrokerRecord',
  value: registerBrokerRecord({
    brokerId: broker.id,
    incarnationId: broker.incarnationId,
    brokerEpoch: broker.epoch,
    endPoints: broker.endpoints.map((endpoint) => ({ ...endpoint })),
    features: broker.features.map((feature) => ({ ...feature })),
    rack: broker.rack,
    fenced: broker.fenced,
    inControlledShutdown: broker.isDemoted,
    logDirs: [...broker.logDirs],
    cordonedLogDirs: broker.cordonedLogDirs && [...broker.cordonedLogDirs],
    ...machineFields(broker.machine),
  }),
});

export function* brokerRecords(brokers: BrokersImage): Generator<MetadataRecord> {
  for (const broker of brokers.values()) yield registrationRecord(broker);
}
