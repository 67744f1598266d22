// What the metadata knows about the schema registry and its topic. All brokers and controllers use it, also those without a registry.
//
// The registry is *on* while any registered broker has it, also a fenced one. So its topic is protected from the first step of a rolling
// change that turns it on, until the last step of one that turns it off.
//
// KRaft has no record for the losses of the topic. So their count is a configuration of a resource type that no request can name.

import { configRecord } from '../../../common/protocol/generated/record/config-record.ts';
import { configValuesOf } from './configs.ts';
import type { SupportedFeature } from './features.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataRecord } from './metadata-record.ts';

export const schemasTopicName = '_schemas';

/** A broker with a registry has this feature in its registration. Its only level is 0, so no controller of any release can finalize it. */
export const registryFeature: SupportedFeature = {
  name: 'caudal.registry',
  minSupportedVersion: 0,
  maxSupportedVersion: 0,
};

export const hasRegistry = ({ features }: { readonly features: readonly SupportedFeature[] }): boolean =>
  features.some(({ name }) => name === registryFeature.name);

export const isRegistryOn = ({ brokers }: Pick<MetadataImage, 'brokers'>): boolean =>
  [...brokers.values()].some(hasRegistry);

/** True if only the registry may change this topic. */
export const isOwnedByRegistry = (image: Pick<MetadataImage, 'brokers'>, topic: string): boolean =>
  topic === schemasTopicName && isRegistryOn(image);

/** True for the only cleanup policy that keeps all schemas. */
export const keepsAllKeys = ({ cleanupPolicy }: { readonly cleanupPolicy: readonly string[] }): boolean =>
  cleanupPolicy.includes('compact') && !cleanupPolicy.includes('delete');

/** The message for a refused change. `action` is, for example, "be deleted". */
export const ownedByRegistryMessage = (action: string): string =>
  `The topic ${schemasTopicName} cannot ${action} while the schema registry is on, which keeps its schemas there. ` +
  'The registry is off when no registered broker has caudal.registry.listener.';

const lossResourceType = 103;
const lossesName = 'losses';

/** The number of unclean elections and deletions of the topic. Undefined if the registry was never on. */
export function schemaLossesOf({ configs }: Pick<MetadataImage, 'configs'>): number | undefined {
  const text = configValuesOf(configs, lossResourceType, '').get(lossesName);
  return text === undefined ? undefined : Number(text);
}

export const schemaLossesRecord = (count: number): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({
    resourceType: lossResourceType,
    resourceName: '',
    name: lossesName,
    value: String(count),
  }),
});
