// Composes the schema registry of a broker that has `caudal.registry.listener`. Only such a broker loads this file (`part.ts`).

import type { HealthCheck } from '../../../common/admin-api/broker-view.ts';
import { registryCalls } from './registry-calls.ts';
import { RegistryHost } from './registry-host.ts';
import { RegistryService } from './service/registry-service.ts';
import type { SchemaUse } from './service/service-ports.ts';
import type { TopicClaim } from './topic-place.ts';
import { RegistryDirectory } from './registry-directory.ts';
import type { SchemaDirectory } from './rules/schema-directory.ts';
import { observeRegistry, registryCheck } from './gauges.ts';
import { registryRights } from './service/registry-rights.ts';
import { describeRegistryRoute } from './routes/describe-registry.ts';
import { callRegistryRoute } from './routes/call-registry.ts';
import { fetchSchemasRoute } from './routes/fetch-schemas.ts';
import type { BrokerContext } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';

export interface RunningRegistry extends Part {
  readonly registry: RegistryService;
  readonly registryHealth: () => HealthCheck;
  readonly schemaDirectory: SchemaDirectory;
}

export function runningRegistry(
  context: BrokerContext,
  { replicas, membership, coordinatorReads }: PartitionsPart,
  use: SchemaUse,
  claim: TopicClaim | undefined,
): RunningRegistry {
  const { ports, loaded, storage, authorizer, brokerId, image } = context;
  const { caudalRemoteUrl, caudalRemoteVolumesId } = context.loaded.config;
  const host = new RegistryHost({
    ...context,
    tasks: context.tasks.child('registry'),
    volumesId: caudalRemoteUrl === '' ? caudalRemoteVolumesId : '',
    clusterId: storage.identity.clusterId,
    replicas,
    membership,
    readPath: coordinatorReads,
    claim,
    handleHere: (request, caller) => service.handleForwarded(request, caller),
  });
  const service: RegistryService = new RegistryService({
    log: host,
    rights: registryRights(authorizer),
    use,
    checks: ports.schemaChecks,
    logger: ports.logger,
    timers: ports.timers,
  });
  const advertisedHostOf = (listener: string): string | undefined =>
    image()
      .brokers.get(brokerId)
      ?.endpoints.find(({ name }) => name === listener)?.host;
  return {
    registry: service,
    registryHealth: () => registryCheck(host),
    schemaDirectory: new RegistryDirectory(host, ports.timers),
    routes: [
      fetchSchemasRoute(host),
      callRegistryRoute(registryCalls(host, service)),
      describeRegistryRoute({ ...loaded, registry: loaded.registry!, advertisedHostOf }),
    ],
    onListening: () => host.start(),
    observe: (metrics) => observeRegistry(host, metrics),
    onMetadata: () => host.onChange(),
    onLateLeader: () => host.onChange(),
    stop: () => host.stop(),
  };
}
