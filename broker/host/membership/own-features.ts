// The features with which this broker registers.

import type { BrokerConfig } from '../../core/config/config-tables.ts';
import {
  registeredFeatures,
  sourceFilesFeature,
  type SupportedFeature,
} from '../../core/metadata/features.ts';
import { noAdoptionFeature, registryFeature } from '../../core/metadata/feature-records/schemas-topic.ts';

export function ownFeatures(config: BrokerConfig): readonly SupportedFeature[] {
  const hasRegistry = config.caudalRegistryListener !== '';
  return [
    ...registeredFeatures,
    ...(hasRegistry ? [registryFeature] : []),
    ...(hasRegistry && !config.caudalRegistryAdoptTopic ? [noAdoptionFeature] : []),
    ...(config.caudalMirrorSourceDir === '' ? [] : [sourceFilesFeature]),
  ];
}
