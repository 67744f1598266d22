// The features with which this broker registers.

import type { BrokerConfig } from '../../core/config/config-tables.ts';
import { registeredFeatures, type SupportedFeature } from '../../core/metadata/features.ts';
import { noAdoptionFeature, registryFeature } from '../../core/metadata/schemas-topic.ts';

export function ownFeatures(config: BrokerConfig): readonly SupportedFeature[] {
  if (config.caudalRegistryListener === '') return registeredFeatures;
  const features = [...registeredFeatures, registryFeature];
  return config.caudalRegistryAdoptTopic ? features : [...features, noAdoptionFeature];
}
