// The features with which this broker registers.

import type { BrokerConfig } from '../../core/config/config-tables.ts';
import { minInsyncLevelOf } from '../../core/config/min-insync-default.ts';
import type { ConfigValues } from '../../core/metadata/configs.ts';
import {
  minInsyncFeature,
  registeredFeatures,
  sourceFilesFeature,
  type SupportedFeature,
} from '../../core/metadata/features.ts';
import { noAdoptionFeature, registryFeature } from '../../core/metadata/feature-records/schemas-topic.ts';

export function ownFeatures(config: BrokerConfig, staticConfigs: ConfigValues): readonly SupportedFeature[] {
  const hasRegistry = config.caudalRegistryListener !== '';
  return [
    ...registeredFeatures,
    { name: minInsyncFeature, minSupportedVersion: 0, maxSupportedVersion: minInsyncLevelOf(staticConfigs) },
    ...(hasRegistry ? [registryFeature] : []),
    ...(hasRegistry && !config.caudalRegistryAdoptTopic ? [noAdoptionFeature] : []),
    ...(config.caudalMirrorSourceDir === '' ? [] : [sourceFilesFeature]),
  ];
}
