// InitProducerId (key 22, KIP-98), versions 0-5.
//
// Without a transactional id, each call returns a new producer id with epoch 0. The same applies if the request has the old id and
// epoch (KIP-360): an idempotent producer increases its epoch by itself, and calls this API only when the epochs are used up.
// Errors: INVALID_REQUEST for an id without epoch, an epoch without id, and an empty transactional id.
//
// With a transactional id, the transaction coordinator returns the next epoch of its producer (`broker/core/txn/producer-init.ts`).
//
// While a budget is tight, new ids of its largest client wait. New transactional ids then get COORDINATOR_LOAD_IN_PROGRESS.
//
// Changes by version: v1 throttle time · v2 flexible · v3 producer id and epoch · v4 PRODUCER_FENCED · v5 TRANSACTION_ABORTABLE

import type { ProducerId } from '../../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  initProducerIdApi,
  initProducerIdResponse,
  type InitProducerIdRequest,
  type InitProducerIdResponse,
} from '../../../../common/protocol/generated/init-producer-id.ts';
import type { ProducerIdAllocator } from '../../../host/controller/producer-id-allocator.ts';
import { orRefusal } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';
import { knownCode, type TransactionDependencies } from './transaction-dependencies.ts';
import { type Budget, slowedMs } from '../../../budget/budget.ts';
import { clientOfRequest } from '../../../budget/client-key.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { RequestContext } from '../../request-context.ts';

type Dependencies = Pick<TransactionDependencies, 'transactions'> & {
  readonly producerIds: Pick<ProducerIdAllocator, 'next'>;
  readonly producerBudget: Budget;
  readonly tasks: Pick<Tasks, 'sleep'>;
};

const fencedVersion = 4;

export function initProducerIdRoute(dependencies: Dependencies): AnyRoute {
  return route(initProducerIdApi, {
    guard: (guards) => guards.initProducerId,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle(request, context) {
      const { transactionalId, producerId, producerEpoch } = request;
      if ((producerId === -1) !== (producerEpoch === -1) || transactionalId === '')
        return failure(errorCode.INVALID_REQUEST);
      const work =
        transactionalId === null
          ? idempotent(dependencies, context)
          : transactional(dependencies, { ...request, transactionalId }, context);
      // Clients retry after this code. In this API they treat the codes of a failed log as fatal.
      return orRefusal(work, () => failure(errorCode.COORDINATOR_LOAD_IN_PROGRESS));
    },
    failure: (_request, code) => failure(code),
  });
}

function idempotent(
  { producerIds, producerBudget: budget, tasks }: Dependencies,
  context: RequestContext,
): Promise<InitProducerIdResponse> {
  const allocate = (): Promise<InitProducerIdResponse> => producerIds.next().then((next) => success(next, 0));
  if (!budget.isTight) return allocate();
  const client = clientOfRequest(context);
  const admission = budget.admit(0, client);
  if (admission === 'go') return allocate();
  // The id itself takes no memory, and some versions of franz-go give up after any error here. Produce refuses the client.
  budget.note('slowed', client);
  return tasks.sleep(admission === 'slow' ? slowedMs : 10 * slowedMs).then(allocate);
}

async function transactional(
  { transactions }: Dependencies,
  request: InitProducerIdRequest & { readonly transactionalId: string },
  context: RequestContext,
): Promise<InitProducerIdResponse> {
  const { transactionalId, transactionTimeoutMs, producerEpoch } = request;
  const producerId = request.producerId as ProducerId;
  const current = producerId === -1 ? undefined : { producerId, producerEpoch };
  const coordinator = await transactions.coordinator();
  const answer = await coordinator.initProducer(transactionalId, transactionTimeoutMs, current, context);
  return answer.errorCode === errorCode.NONE && 'producerId' in answer
    ? success(answer.producerId, answer.producerEpoch)
    : failure(knownCode(answer.errorCode, context.apiVersion, fencedVersion));
}

const success = (producerId: ProducerId, producerEpoch: number): InitProducerIdResponse =>
  initProducerIdResponse({ producerId, producerEpoch });

const failure = (code: number): InitProducerIdResponse =>
  initProducerIdResponse({ errorCode: code as ErrorCode, producerId: -1, producerEpoch: -1 });
