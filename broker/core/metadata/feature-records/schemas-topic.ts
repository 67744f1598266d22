// What the metadata knows about the schema registry and its topic. All brokers and controllers use it, also those without a registry.
//
// The registry is enabled while any registered broker has it, also a fenced one. So its topic is protected from the first step of a rolling
// change that enables it, until the last step of one that disables it.
//
// `caudal dev` has a registry that its user has not asked for. It must not lock out another registry, so it adopts no topic: it owns
// `_schemas` only if the topic has `caudal.registry.owned=true`. It gives that setting to the topic that it creates.
//
// KRaft has no record for the losses of the topic, its source cluster and the reserved ids. So they are configurations of a resource type that
// no request can name.

import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { configResourceType, configValuesOf } from '../configs.ts';
import type { SupportedFeature } from '../features.ts';
import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../metadata-record.ts';

export const schemasTopicName = '_schemas';

/** A broker with a registry has this feature in its registration. Its only level is 0, so no controller of any release can finalize it. */
export const registryFeature: SupportedFeature = {
  name: 'caudal.registry',
  minSupportedVersion: 0,
  maxSupportedVersion: 0,
};

/** A broker with `caudal.registry.adopt.topic=false` has this feature too. */
export const noAdoptionFeature: SupportedFeature = {
  ...registryFeature,
  name: 'caudal.registry.no.adoption',
};

/** A controller that serves ReserveSchemaIds has this feature in its registration. */
export const reservationFeature: SupportedFeature = {
  ...registryFeature,
  name: 'caudal.registry.reservation',
};

export const ownedTopicConfig = 'caudal.registry.owned';

export const hasRegistry = ({ features }: { readonly features: readonly SupportedFeature[] }): boolean =>
  features.some(({ name }) => name === registryFeature.name);

export const isRegistryOn = ({ brokers }: Pick<MetadataImage, 'brokers'>): boolean =>
  [...brokers.values()].some(hasRegistry);

/** True if a registry takes over `_schemas`, whoever has created it. */
export const adoptsTopic = ({ brokers }: Pick<MetadataImage, 'brokers'>): boolean =>
  [...brokers.values()].some(
    (broker) => hasRegistry(broker) && !broker.features.some(({ name }) => name === noAdoptionFeature.name),
  );

/** True if only the registry may change this topic. */
export function isOwnedByRegistry(image: Pick<MetadataImage, 'brokers' | 'configs'>, topic: string): boolean {
  if (topic !== schemasTopicName || !isRegistryOn(image)) return false;
  const owned = configValuesOf(image.configs, configResourceType.topic, topic).get(ownedTopicConfig);
  return adoptsTopic(image) || owned?.trim().toLowerCase() === 'true';
}

/** True for the only cleanup policy that keeps all schemas. */
export const keepsAllKeys = ({ cleanupPolicy }: { readonly cleanupPolicy: readonly string[] }): boolean =>
  cleanupPolicy.includes('compact') && !cleanupPolicy.includes('delete');

/** The message for a refused change. `action` is, for example, "be deleted". */
export const ownedByRegistryMessage = (action: string): string =>
  `The topic ${schemasTopicName} cannot ${action} while the schema registry is on, which keeps its schemas there. ` +
  'The registry is off when no registered broker has caudal.registry.listener.';

const registryResourceType = 103;
const lossesName = 'losses';
const sourceName = 'source';
/** This resource has one configuration for each context. */
const reservedResource = 'reserved';

const noteRecord = (resourceName: string, name: string, value: string): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({ resourceType: registryResourceType, resourceName, name, value }),
});

/** The number of unclean elections, deletions and failovers of the topic. Undefined if the registry was never on. */
export function schemaLossesOf({ configs }: Pick<MetadataImage, 'configs'>): number | undefined {
  const text = configValuesOf(configs, registryResourceType, '').get(lossesName);
  return text === undefined ? undefined : Number(text);
}

export const schemaLossesRecord = (count: number): MetadataRecord =>
  noteRecord('', lossesName, String(count));

/** The id of the cluster from which a mirror has last copied the topic. It outlasts the mirror and the topic. */
export const schemasSourceOf = ({ configs }: Pick<MetadataImage, 'configs'>): string | undefined =>
  configValuesOf(configs, registryResourceType, '').get(sourceName);

export const schemasSourceRecord = (clusterId: string): MetadataRecord =>
  noteRecord('', sourceName, clusterId);

/** By context, the highest id that the registry may have given. */
export function reservedSchemaIdsOf({ configs }: Pick<MetadataImage, 'configs'>): Map<string, number> {
  const values = configValuesOf(configs, registryResourceType, reservedResource);
  return new Map([...values].map(([context, id]) => [context, Number(id)]));
}

export const reservedSchemaIdRecord = (context: string, id: number): MetadataRecord =>
  noteRecord(reservedResource, context, String(id));
