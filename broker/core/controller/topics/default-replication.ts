// Writes the mark of a new cluster (replicated-default.ts), and gives the topics of that cluster three
// replicas and `min.insync.replicas=2` if neither their creation nor a setting names a replication factor.
//
// The 2 is stored with the topic. So other topics keep their value, and nodes of other releases agree on it.
// They must: an election from the ELR is safe only if the leader and the controller use the same minimum.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { expectedBrokers } from '../../config/broker-marks.ts';
import { allBrokers } from '../../config/config-layers.ts';
import type { BrokerConfigLayers } from '../../config/effective-config.ts';
import {
  defaultFactorConfig,
  hasReplicatedDefault,
  replicatedFactor,
  replicatedMark,
} from '../../config/replicated-default.ts';
import { configResourceType, type ConfigValues } from '../../metadata/configs.ts';
import { metadataVersion } from '../../metadata/features.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import type { ControllerView } from '../controller-view.ts';

const minInsyncConfig = 'min.insync.replicas';
const wantedFactorConfig = 'caudal.replication.factor';

const isSet = (layers: BrokerConfigLayers, name: string): boolean =>
  layers.broker.has(name) || layers.cluster.has(name) || layers.static.has(name);

/** Returns the change of the mark that goes with the registration of a broker. */
export function replicatedMarkRecords(
  { image, configs, formingBrokers }: ControllerView,
  registering: BrokerId,
): MetadataRecord[] {
  if (formingBrokers === undefined) return [];
  const layers = configs.layers(image);
  const before = layers.cluster.get(replicatedMark);
  const isNew = image.brokers.size === 0 && !image.features.has(metadataVersion);
  const isUndecided = isNew ? !isSet(layers, defaultFactorConfig) : before === 'pending';
  const registered = image.brokers.size + (image.brokers.has(registering) ? 0 : 1);
  const value = Math.max(formingBrokers, registered) >= replicatedFactor ? 'on' : 'pending';
  if (!isUndecided || value === before) return [];
  const resource = { resourceType: configResourceType.broker, resourceName: allBrokers };
  return [{ type: 'ConfigRecord', value: configRecord({ ...resource, name: replicatedMark, value }) }];
}

export interface TopicReplication {
  readonly replicationFactor: number;
  /** All configurations of the topic. */
  readonly configs: ConfigValues;
}

/** For a topic whose creation has neither a replication factor nor an assignment. `given` is valid. */
export function defaultReplication(view: ControllerView, given: ConfigValues): TopicReplication {
  const { image } = view;
  const layers = view.configs.layers(image);
  if (!hasReplicatedDefault(layers.cluster) || isSet(layers, defaultFactorConfig))
    return { replicationFactor: view.configs.brokerConfig(image).defaultReplicationFactor, configs: given };
  const replicationFactor = Math.max(1, Math.min(replicatedFactor, expectedBrokers(image).length));
  const wanted = Number(given.get(wantedFactorConfig) ?? 0);
  if (wanted > 0) return { replicationFactor: Math.min(wanted, replicationFactor), configs: given };
  const added = new Map<string, string>();
  if (!isSet(layers, minInsyncConfig)) added.set(minInsyncConfig, '2');
  // The balancer adds the other replicas when their brokers have joined.
  if (replicationFactor < replicatedFactor) added.set(wantedFactorConfig, String(replicatedFactor));
  return { replicationFactor, configs: new Map([...added, ...given]) };
}
