// The APIs of administrators: commands that the active controller executes, and descriptions of the metadata.

import { alterMirrorApi } from '../../common/protocol/generated/alter-mirror.ts';
import { createPartitionsApi } from '../../common/protocol/generated/create-partitions.ts';
import { describeMirrorsApi } from '../../common/protocol/generated/describe-mirrors.ts';
import { foldPartitionsApi } from '../../common/protocol/generated/fold-partitions.ts';
import { AbsenceReports } from '../host/controller/absence-reports.ts';
import type { GroupProtection } from '../features/protection/group-protection.ts';
import type { AdminDependencies } from '../server/api/admin-dependencies.ts';
import { describeClusterRoute } from '../server/api/cluster/describe-cluster.ts';
import { withLoggerChanges } from '../server/api/configs/broker-loggers.ts';
import { describeConfigsRoute } from '../server/api/configs/describe-configs.ts';
import { listConfigResourcesRoute } from '../server/api/configs/list-config-resources.ts';
import { withTlsChangeCheck } from '../server/api/configs/tls-change-check.ts';
import { afterApproval } from '../features/folds/routes/fold-partitions.ts';
import { afterMirrorCheck } from '../features/mirror/routes/alter-mirror.ts';
import { unlessNoMirror } from '../features/mirror/routes/describe-mirrors.ts';
import { describeAclsRoute } from '../server/api/security/describe-acls.ts';
import { describeClientQuotasRoute } from '../server/api/security/describe-client-quotas.ts';
import { describeLoginRoute } from '../server/api/security/describe-login.ts';
import { describeUserScramCredentialsRoute } from '../server/api/security/describe-user-scram-credentials.ts';
import { afterGroupsKnow } from '../server/api/topics/create-partitions.ts';
import { describeTopicPartitionsRoute } from '../server/api/topics/describe-topic-partitions.ts';
import { listPartitionReassignmentsRoute } from '../server/api/topics/list-partition-reassignments.ts';
import { afterLogsChanged, commandRoutes } from '../server/cluster/command-routes.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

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

export function adminPart(
  context: BrokerContext,
  { replicas }: PartitionsPart,
  protection: GroupProtection,
  { mirrorRequests }: Required<Pick<AdminDependencies, 'mirrorRequests'>>,
): AdminPart {
  const { ports, brokerId, configs, image, node } = context;
  const dependencies = { ...adminDependencies(context), mirrorRequests };
  const tls = { network: ports.network, brokerId, layers: () => configs.layers(image()) };
  const commands = (node?.commandRoutes(dependencies) ?? commandRoutes(dependencies))
    .map((command) => withTlsChangeCheck(command, tls))
    .map((command) =>
      command.api === createPartitionsApi ? afterGroupsKnow(command, protection, ports) : command,
    )
    .map((command) => (command.api === foldPartitionsApi ? afterApproval(command, protection) : command))
    .map((command) => (command.api === alterMirrorApi ? afterMirrorCheck(command, dependencies) : command))
    .map((command) => (command.api === describeMirrorsApi ? unlessNoMirror(command, dependencies) : command))
    .map((command) => afterLogsChanged(command, replicas))
    .map((command) => withLoggerChanges(command, dependencies));
  return {
    absences: new AbsenceReports(context.controller),
    routes: [
      ...commands,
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
