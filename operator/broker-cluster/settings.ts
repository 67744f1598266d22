/**
 * Builds the settings file of the brokers from `spec.config` and other fields of the spec. All brokers have the same file. Their ids,
 * addresses and zones come from the environment of their pods.
 */
import type { ListenerSpec } from '../api/v1alpha1/listener.ts';
import type { BrokerCluster } from '../runtime/resources.ts';
import { fingerprintOf } from './fingerprint.ts';
import { adminPort, controllerPort, dataFolder } from './names.ts';

/** Values as strings, by their Kafka names. */
export type BrokerSettings = ReadonlyMap<string, string>;

/** Returns the name of a listener in the broker configuration. */
export const listenerName = ({ name }: ListenerSpec): string => name.toUpperCase();

/** The listener of the metadata quorum. No listener of the spec has an underscore in its name. */
export const controllerListener = 'METADATA_QUORUM';

/** Three replicas, of which two must be in sync, survive the loss of one broker. */
const replicasMax = 3;

/** `brokers`: the number of brokers, with those that still leave. */
export function settingsOf({ spec }: BrokerCluster, brokers: number): BrokerSettings {
  const listeners = spec.listeners.map((listener) => `${listenerName(listener)}://:${listener.port}`);
  const protocols = spec.listeners.map((listener) => `${listenerName(listener)}:PLAINTEXT`);
  const internal = spec.listeners.find(({ type }) => type === 'Internal');
  const given = Object.entries(spec.config ?? {}).map(([name, value]): [string, string] => [
    name,
    String(value),
  ]);
  return new Map([
    ['default.replication.factor', String(Math.min(replicasMax, Math.max(1, brokers)))],
    ['min.insync.replicas', brokers < replicasMax ? '1' : '2'],
    ...(spec.voters === undefined
      ? []
      : [['quorum.voters.max', String(spec.voters)] satisfies [string, string]]),
    ...given,
    ['admin.listener', `:${adminPort}`],
    ['controller.listener.names', controllerListener],
    ...(internal === undefined
      ? []
      : [['inter.broker.listener.name', listenerName(internal)] satisfies [string, string]]),
    ['listener.security.protocol.map', [...protocols, `${controllerListener}:PLAINTEXT`].join(',')],
    ['listeners', [...listeners, `${controllerListener}://:${controllerPort}`].join(',')],
    ['log.dirs', dataFolder],
  ]);
}

/** Formats the settings as YAML, with all values as strings. */
export function settingsText(settings: BrokerSettings): string {
  const lines = [...settings]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}\n`);
  return lines.join('');
}

export const settingsFingerprint = (settings: BrokerSettings): string =>
  fingerprintOf([...settings].toSorted());
