/**
 * Builds the ConfigMaps of a cluster. The one with the settings file of the brokers is immutable, and its name contains the fingerprint
 * of its content. So the template of a pod defines its settings, regardless of when a node mounts the file.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import * as names from './names.ts';
import type { ConfigMap } from './objects.ts';
import { type BrokerSettings, settingsFingerprint, settingsText } from '../settings/settings.ts';

export function settingsConfigMap(cluster: BrokerCluster, settings: BrokerSettings): ConfigMap {
  const name = names.settingsName(cluster.metadata.name, settingsFingerprint(settings));
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: names.metadataFor(cluster, name, names.settingsComponent),
    data: { [names.settingsFile]: settingsText(settings) },
    immutable: true,
  };
}

/** Clients mount this one to verify the brokers. */
export const trustConfigMap = (cluster: BrokerCluster, trusted: string): ConfigMap => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: names.metadataFor(cluster, names.trustName(cluster.metadata.name)),
  data: { 'ca.crt': trusted },
});
