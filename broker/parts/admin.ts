// The APIs of administrators: commands that the active controller executes, and descriptions of the metadata.

import { AbsenceReports } from '../host/controller/absence-reports.ts';
import { brokerProblemsIn } from '../observe/broker-problems.ts';
import { stoppingLossesIn } from '../observe/safety.ts';
import type { AdminDependencies, FeatureCommandRoutes } from '../server/api/admin-dependencies.ts';
import { describeClusterRoute } from '../server/api/cluster/describe-cluster.ts';
import { describeLocationsRoute } from '../server/api/cluster/describe-locations.ts';
import { withLoggerChanges } from '../server/api/configs/broker-loggers.ts';
import { describeConfigsRoute } from '../server/api/configs/describe-configs.ts';
import { listConfigResourcesRoute } from '../server/api/configs/list-config-resources.ts';
import { topicCeiling } from '../server/api/topics/topic-ceiling.ts';
import { withTlsChangeCheck } from '../server/api/configs/tls-change-check.ts';
import { delegationTokenRoutes } from '../server/api/security/delegation-tokens.ts';
import { describeAclsRoute } from '../server/api/security/describe-acls.ts';
import { describeClientQuotasRoute } from '../server/api/security/describe-client-quotas.ts';
import { describeLoginRoute } from '../server/api/security/describe-login.ts';
import { describeUserScramCredentialsRoute } from '../server/api/security/describe-user-scram-credentials.ts';
import { describeTopicPartitionsRoute } from '../server/api/topics/describe-topic-partitions.ts';
import { listPartitionReassignmentsRoute } from '../server/api/topics/list-partition-reassignments.ts';
import { afterLogsChanged, commandRoutes } from '../server/cluster/command-routes.ts';
import type { AnyRoute } from '../server/route.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import { diskFaults, type PartitionsPart } from './partitions.ts';

export interface AdminPart extends Part {
  readonly absences: AbsenceReports;
}

export function adminDependencies(context: BrokerContext): AdminDependencies {
  const { ports, loaded, storage, metadata, controller, configs, brokerId, quotas } = context;
  const { clusterId } = storage.identity;
  return {
    ...ports,
    metadata,
    controller,
    configs,
    brokerId,
    quotas,
    clusterId,
    staticConfigs: loaded.static,
  };
}

function singleLocationsRoute({ metadata, configs, clock, storage }: BrokerContext): AnyRoute {
  return describeLocationsRoute(
    { metadata, configs },
    () => stoppingLossesIn({ metadata, configs, quorum: undefined }) ?? [],
    () =>
      brokerProblemsIn({ metadata, health: undefined, clock, diskFault: diskFaults[storage.store.state] }),
  );
}

export function adminPart(
  context: BrokerContext,
  { replicas }: PartitionsPart,
  features: FeatureCommandRoutes,
  parts: readonly Part[],
): AdminPart {
  const { ports, brokerId, configs, image, node } = context;
  const dependencies = adminDependencies(context);
  const tls = { network: ports.network, brokerId, layers: () => configs.layers(image()) };
  const commands = (node?.commandRoutes(dependencies) ?? commandRoutes(dependencies, features))
    .map(topicCeiling(dependencies, ports.budgets))
    .map((command) => withTlsChangeCheck(command, tls))
    .map((command) => parts.reduce((route, part) => part.beforeCommand?.(route) ?? route, command))
    .map((command) => afterLogsChanged(command, replicas))
    .map((command) => withLoggerChanges(command, dependencies));
  return {
    absences: new AbsenceReports(context.controller),
    routes: [
      ...commands,
      ...(node === undefined ? [singleLocationsRoute(context)] : []),
      ...delegationTokenRoutes(),
      describeAclsRoute(dependencies),
      describeClientQuotasRoute(dependencies),
      describeClusterRoute(dependencies),
      describeConfigsRoute(dependencies),
      describeLoginRoute(dependencies),
      describeTopicPartitionsRoute(dependencies),
      describeUserScramCredentialsRoute(dependencies),
      listConfigResourcesRoute(dependencies),
      listPartitionReassignmentsRoute(dependencies),
    ],
  };
}
