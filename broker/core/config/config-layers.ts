// Reads the layers of a broker's configuration from the image and from the static settings.

import type { BrokerId } from '../../../common/base/brand.ts';
import { configResourceType, configValuesOf, type ConfigValues } from '../metadata/configs.ts';
import type { BrokerConfigLayers } from './effective-config.ts';
import type { MetadataImage } from '../metadata/image.ts';

/** Resource name for the configurations of all brokers. */
export const allBrokers = '';

export function configLayersOf(
  image: MetadataImage,
  broker: BrokerId,
  staticValues: ConfigValues,
): BrokerConfigLayers {
  return {
    broker: configValuesOf(image.configs, configResourceType.broker, String(broker)),
    cluster: configValuesOf(image.configs, configResourceType.broker, allBrokers),
    static: staticValues,
  };
}

/** Returns only the values that were set for the group. */
export const groupOverridesOf = (image: MetadataImage, group: string): ConfigValues =>
  configValuesOf(image.configs, configResourceType.group, group);

/** Returns only the values that were set for the topic. */
export const topicOverridesOf = (image: MetadataImage, topic: string): ConfigValues =>
  configValuesOf(image.configs, configResourceType.topic, topic);
