// The requests that brokers send to the active controller, and those that they forward. They are served on the controller's listener,
// together with those of the quorum. A node that is not the active controller answers NOT_CONTROLLER.

import { kRaftVersion } from '../../core/metadata/features.ts';
import type { ActiveController } from '../../host/controller/active-controller.ts';
import type { BrokerRegistry } from '../../host/controller/broker-registry.ts';
import type { Logger } from '../../../common/port/logger.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  allocateProducerIdsApi,
  allocateProducerIdsResponse,
} from '../../../common/protocol/generated/allocate-producer-ids.ts';
import {
  alterPartitionApi,
  alterPartitionResponse,
} from '../../../common/protocol/generated/alter-partition.ts';
import {
  assignReplicasToDirsApi,
  assignReplicasToDirsResponse,
} from '../../../common/protocol/generated/assign-replicas-to-dirs.ts';
import {
  brokerHeartbeatApi,
  brokerHeartbeatResponse,
} from '../../../common/protocol/generated/broker-heartbeat.ts';
import {
  brokerRegistrationApi,
  brokerRegistrationResponse,
} from '../../../common/protocol/generated/broker-registration.ts';
import {
  controllerRegistrationApi,
  controllerRegistrationResponse,
} from '../../../common/protocol/generated/controller-registration.ts';
import {
  reserveSchemaIdsApi,
  reserveSchemaIdsResponse,
} from '../../../common/protocol/generated/reserve-schema-ids.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { type AdminDependencies, orRefusal } from '../api/admin-dependencies.ts';
import { apiVersionsRoute, featuresOf } from '../api/cluster/api-versions.ts';
import { describeAclsRoute } from '../api/security/describe-acls.ts';
import { type ControllerNodes, describeControllersRoute } from '../api/cluster/describe-cluster.ts';
import { envelopeRoute } from '../api/cluster/envelope.ts';
import { listPartitionReassignmentsRoute } from '../api/topics/list-partition-reassignments.ts';
import { type AnyRoute, type Route, type RouteGuard, route } from '../route.ts';
import { saslAuthenticateRoute } from '../api/security/sasl-authenticate.ts';
import { saslHandshakeRoute } from '../api/security/sasl-handshake.ts';
import { clusterCommandRoutes } from './command-routes.ts';
import { forwardedVoterRoutes } from './voter-forwarding.ts';

export interface ControllerRouteOptions {
  readonly active: Pick<ActiveController, 'isHere'>;
  readonly registry: BrokerRegistry;
  readonly admin: AdminDependencies;
  readonly controllers: (listenerName: string) => ControllerNodes;
  readonly logger: Logger;
  /** The other routes of this listener (quorum-routes.ts, voter-routes.ts). */
  readonly quorum: readonly AnyRoute[];
  /** For the requests inside an Envelope. Undefined without an authorizer. */
  readonly guard?: RouteGuard | undefined;
}

export function controllerRoutes(options: ControllerRouteOptions): AnyRoute[] {
  const { active, admin, controllers, logger, quorum, guard } = options;
  const { metadata, clusterId, brokerId: nodeId } = admin;
  // Apache Kafka's brokers forward the last one too.
  const commands = (quotas?: AdminDependencies['quotas']): AnyRoute[] => [
    ...clusterCommandRoutes({ ...admin, quotas }),
    listPartitionReassignmentsRoute(admin),
  ];
  const forwardable = [...commands(admin.quotas), ...forwardedVoterRoutes(quorum)];
  const requests = [
    ...commands(),
    envelopeRoute({ routes: guard === undefined ? forwardable : forwardable.map(guard), metadata, logger }),
    ...brokerRequestRoutes(options),
  ];
  const routes = [
    ...quorum,
    ...requests.map((request) => onlyWhileActive(request, active)),
    describeAclsRoute(admin),
    describeControllersRoute(clusterId, controllers),
    saslHandshakeRoute(),
    saslAuthenticateRoute(),
  ];
  const features = featuresOf(
    () => metadata.image(),
    () => kRaftVersion,
  );
  return [...routes, apiVersionsRoute({ routes, features, identity: { clusterId, nodeId } })];
}

const onlyWhileActive = (request: AnyRoute, active: Pick<ActiveController, 'isHere'>): AnyRoute => ({
  ...request,
  handle: (body, context) =>
    active.isHere ? request.handle(body, context) : request.failure(body, errorCode.NOT_CONTROLLER, context),
});

/** Requests that a broker sends on its own, not for a client. */
function brokerRequestRoutes({
  registry,
  admin: { controller, clusterId },
}: ControllerRouteOptions): AnyRoute[] {
  return [
    commandRoute(brokerRegistrationApi, brokerRegistrationResponse, {
      // The first version with the ids of the log folders.
      minVersion: 2,
      execute: async (request) => {
        if (request.clusterId !== clusterId)
          return brokerRegistrationResponse({ errorCode: errorCode.INCONSISTENT_CLUSTER_ID });
        // In the metadata, -1 means that a partition has no leader.
        if (request.brokerId < 0) return brokerRegistrationResponse({ errorCode: errorCode.INVALID_REQUEST });
        return registry.register(request);
      },
    }),
    commandRoute(controllerRegistrationApi, controllerRegistrationResponse, {
      execute: async (request) =>
        controllerRegistrationResponse(await controller.propose('registerController', request)),
    }),
    commandRoute(brokerHeartbeatApi, brokerHeartbeatResponse, {
      execute: (request) => registry.heartbeat(request),
    }),
    commandRoute(assignReplicasToDirsApi, assignReplicasToDirsResponse, {
      execute: (request) => controller.propose('assignReplicasToDirs', request),
    }),
    commandRoute(alterPartitionApi, alterPartitionResponse, {
      // The first version with the epochs of the brokers.
      minVersion: 3,
      execute: (request) => controller.propose('alterPartition', request),
    }),
    commandRoute(reserveSchemaIdsApi, reserveSchemaIdsResponse, {
      execute: (request) => controller.propose('reserveSchemaIds', request),
    }),
    commandRoute(allocateProducerIdsApi, allocateProducerIdsResponse, {
      execute: async ({ brokerId, brokerEpoch }) => {
        const {
          errorCode: code,
          producerIdStart,
          producerIdLen,
        } = await controller.propose('allocateProducerIds', {
          brokerId: brokerId as AdminDependencies['brokerId'],
          brokerEpoch,
        });
        return allocateProducerIdsResponse({ errorCode: code, producerIdStart, producerIdLen });
      },
    }),
  ];
}

interface Command<Request, Response> extends Partial<Pick<Route<Request, Response>, 'minVersion'>> {
  /** May reject with ProposalError. */
  readonly execute: (request: Request) => Promise<Response>;
}

function commandRoute<Request extends object, Response extends object>(
  api: Api<Request, Response>,
  responseOf: (error: { readonly errorCode: number }) => Response,
  { execute, minVersion = api.minVersion }: Command<Request, Response>,
): AnyRoute {
  const refused = (code: number): Response => responseOf({ errorCode: code });
  return route(api, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    isWrite: false,
    minVersion,
    overlaps: true,
    handle: (request) => orRefusal(execute(request), (code: ErrorCode) => refused(code)),
    failure: (_request, code) => refused(code),
  });
}
