// Caches the effective configurations of one broker until their sources change. Computing them takes 100 µs or more, and they
// rarely change.

import type { BrokerId } from '../../../common/base/brand.ts';
import type { UserScramCredentialRecord } from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import { configLayersOf, topicOverridesOf } from './config-layers.ts';
import type { BrokerConfig, TopicConfig } from './config-tables.ts';
import type { ConfigValues } from '../metadata/configs.ts';
import {
  effectiveBrokerConfig,
  overrideTopicConfig,
  topicDefaults,
  type BrokerConfigLayers,
} from './effective-config.ts';
import type { MetadataImage } from '../metadata/image.ts';

export interface ConfigOwner {
  readonly brokerId: BrokerId;
  /** Configurations from the start of the broker: flags, environment and file. */
  readonly staticConfigs: ConfigValues;
  /** The users that a new cluster starts with, if this node is its controller. */
  readonly firstCredentials?: readonly UserScramCredentialRecord[] | undefined;
  /** The number of brokers that this node has seen form its cluster, or 0. Undefined without a quorum. */
  readonly formingBrokers?: number | undefined;
  /** True on a disk where the folders of the topics `a` and `A` are the same. Known only when the storage is open. */
  readonly diskIgnoresCase?: boolean;
}

export class ConfigCache {
  readonly #owner: ConfigOwner;
  #configs: MetadataImage['configs'] | undefined;
  #layers: BrokerConfigLayers | undefined;
  #broker: BrokerConfig | undefined;

  constructor(owner: ConfigOwner) {
    this.#owner = owner;
  }

  layers(image: MetadataImage): BrokerConfigLayers {
    if (this.#layers !== undefined && image.configs === this.#configs) return this.#layers;
    this.#configs = image.configs;
    const layers = configLayersOf(image, this.#owner.brokerId, this.#owner.staticConfigs);
    if (this.#layers?.broker === layers.broker && this.#layers.cluster === layers.cluster) {
      return this.#layers;
    }
    this.#layers = layers;
    this.#broker = undefined;
    return layers;
  }

  brokerConfig(image: MetadataImage): BrokerConfig {
    const layers = this.layers(image);
    this.#broker ??= effectiveBrokerConfig(layers);
    return this.#broker;
  }

  topicConfig(image: MetadataImage, topic: string): TopicConfig {
    const overrides = topicOverridesOf(image, topic);
    const defaults = topicDefaults(this.layers(image));
    return overrides.size === 0 ? defaults : overrideTopicConfig(defaults, overrides);
  }
}
