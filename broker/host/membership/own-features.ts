// The features with which this broker registers.

import type { BrokerConfig } from '../../core/config/config-tables.ts';
import { registeredFeatures, type SupportedFeature } from '../../core/metadata/features.ts';
import { registryFeature } from '../../core/metadata/schemas-topic.ts';

export const ownFeatures = ({ caudalRegistryListener }: BrokerConfig): readonly SupportedFeature[] =>
  caudalRegistryListener === '' ? registeredFeatures : [...registeredFeatures, registryFeature];
