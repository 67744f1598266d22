// The schema registry. A broker without `caudal.registry.listener` loads none of its code. It still refuses Produce for `_schemas` while
// other brokers have a registry, because it may lead that topic.

import type { HealthCheck } from '../../../common/admin-api/broker-view.ts';
import type { LoadedConfig } from '../../config.ts';
import { callRegistryRoute } from './routes/call-registry.ts';
import { fetchSchemasRoute } from './routes/fetch-schemas.ts';
import { schemasTopicGate } from './routes/schemas-topic-gate.ts';
import type { BrokerContext } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import type { RunningRegistry } from './running-registry.ts';
import type { SchemaUse } from './service/service-ports.ts';

export interface RegistryPart extends Part {
  /** These three are undefined while the registry of this broker is off. */
  readonly registry?: RunningRegistry['registry'];
  readonly registryHealth?: () => HealthCheck;
  readonly schemaDirectory?: RunningRegistry['schemaDirectory'];
}

export type RegistryCode =
  | ((context: BrokerContext, partitions: PartitionsPart) => RunningRegistry)
  | undefined;

export type SchemaUseCode = (context: BrokerContext, partitions: PartitionsPart) => SchemaUse;

/** `loadSchemaUse` loads the code that knows which topics need a subject. */
export async function loadRegistryCode(
  { registry }: LoadedConfig,
  loadSchemaUse: () => Promise<SchemaUseCode>,
): Promise<RegistryCode> {
  if (registry === undefined) return undefined;
  const [{ runningRegistry }, schemaUse] = await Promise.all([
    import('./running-registry.ts'),
    loadSchemaUse(),
  ]);
  return (context, partitions) => runningRegistry(context, partitions, schemaUse(context, partitions));
}

export function registryPart(
  context: BrokerContext,
  partitions: PartitionsPart,
  code: RegistryCode,
): RegistryPart {
  const gate = schemasTopicGate(context.image);
  if (code !== undefined) return { ...code(context, partitions), gate };
  return { routes: [fetchSchemasRoute(undefined), callRegistryRoute(undefined)], gate };
}
