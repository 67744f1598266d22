// A broker that has lost the cluster tells its producers NOT_LEADER_OR_FOLLOWER. Many then ask the same broker for the leader, and its old
// metadata would send them back to it, for as long as the fault lasts. So on these connections, Metadata names the replica that the
// controller elects next. If that guess is wrong, the client at least reaches another broker.

import type { BrokerId } from '../../../../common/base/brand.ts';
import type { BrokerMembership } from '../../../host/membership/broker-membership.ts';
import type { MetadataResponse } from '../../../../common/protocol/generated/metadata.ts';
import type { ConnectionInfo, RequestContext } from '../../request-context.ts';
import type { AnyRoute } from '../../route.ts';

/** After this time, the producer tries this broker again. Its followers may be back, although the controller is not. */
const redirectMs = 30_000;

export class StrandedProducers {
  readonly #brokerId: BrokerId;
  readonly #membership: Pick<BrokerMembership, 'mayBeReplaced'>;
  readonly #refusedAt = new WeakMap<ConnectionInfo, number>();

  constructor(brokerId: BrokerId, membership: Pick<BrokerMembership, 'mayBeReplaced'>) {
    this.#brokerId = brokerId;
    this.#membership = membership;
  }

  /** Neither the controller nor the followers have answered while this Produce request waited. */
  onRefused({ connection, receivedAt }: RequestContext): void {
    this.#refusedAt.set(connection, receivedAt);
  }

  redirecting(metadata: AnyRoute): AnyRoute {
    const redirected = async (request: object, context: RequestContext): Promise<object> => {
      const response = (await metadata.handle(request, context)) as MetadataResponse;
      for (const partition of response.topics.flatMap(({ partitions }) => partitions)) {
        const { leaderId, replicaNodes, isrNodes } = partition;
        if (leaderId === this.#brokerId)
          partition.leaderId =
            replicaNodes.find((id) => id !== leaderId && isrNodes.includes(id)) ?? leaderId;
      }
      return response;
    };
    const isStranded = ({ connection, receivedAt }: RequestContext): boolean =>
      receivedAt - (this.#refusedAt.get(connection) ?? -Infinity) < redirectMs &&
      this.#membership.mayBeReplaced;
    return {
      ...metadata,
      handle: (request, context) =>
        isStranded(context) ? redirected(request, context) : metadata.handle(request, context),
    };
  }
}
