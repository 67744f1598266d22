// A guard checks access before the handler of an API runs. It passes on only the parts of a request that the client may ask for, and
// removes from the response what the client may not know. It calls the handler synchronously, so the order of requests stays the same.
//
// This file has the parts from which guards are built.

import type { TopicId } from '../../../common/base/brand.ts';
import type { AclOperation, AclResourceType } from '../../../common/protocol/acl-codes.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { Answer } from '../handler.ts';
import type { GuardedCall } from './guarded-call.ts';

export type Guard<Request, Response> = (
  request: Request,
  call: GuardedCall<Request, Response>,
) => Answer<Response>;

/** Allows the request. Its handler may still check rights through `RequestContext.access`. */
export const open = <Request, Response>(
  request: Request,
  call: GuardedCall<Request, Response>,
): Answer<Response> => call.pass(request);

type CheckedType = Extract<AclResourceType, 'Topic' | 'Group' | 'Cluster' | 'TransactionalId'>;

const deniedCode: Readonly<Record<CheckedType, number>> = {
  Topic: errorCode.TOPIC_AUTHORIZATION_FAILED,
  Group: errorCode.GROUP_AUTHORIZATION_FAILED,
  Cluster: errorCode.CLUSTER_AUTHORIZATION_FAILED,
  TransactionalId: errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
};

export type Checker = Pick<GuardedCall<unknown, unknown>, 'check' | 'allows' | 'topics' | 'apiVersion'>;

/** An error code, or undefined if the client has the right. */
export type Denial = number | undefined;

export const denial = (call: Checker, operation: AclOperation, type: CheckedType, name?: string): Denial =>
  call.check(operation, type, name) ? undefined : deniedCode[type];

/** An unknown topic id is left to the handler, which refuses it. */
export function topicDenial(
  call: Checker,
  operation: AclOperation,
  topic: { readonly name: string; readonly topicId: TopicId },
  byId: boolean,
): Denial {
  const name = byId ? call.topics.visibleById.get(topic.topicId)?.name : topic.name;
  return name === undefined ? undefined : denial(call, operation, 'Topic', name);
}

/** Refuses the whole request if `denialOf` returns an error code. */
export const whole =
  <Request, Response>(
    denialOf: (request: Request, call: Checker) => Denial,
    next: Guard<Request, Response> = open,
  ): Guard<Request, Response> =>
  (request, call) => {
    const code = denialOf(request, call);
    return code === undefined ? next(request, call) : call.refuse(request, code);
  };

export const onCluster = <Request, Response>(
  operation: AclOperation,
  next?: Guard<Request, Response>,
): Guard<Request, Response> => whole((_, call) => denial(call, operation, 'Cluster'), next);

export const onGroup = <Request extends { readonly groupId: string }, Response>(
  operation: AclOperation,
  next?: Guard<Request, Response>,
): Guard<Request, Response> => whole(({ groupId }, call) => denial(call, operation, 'Group', groupId), next);

export const onTransaction = <Request extends { readonly transactionalId: string }, Response>(
  next?: Guard<Request, Response>,
): Guard<Request, Response> =>
  whole(({ transactionalId }, call) => denial(call, 'Write', 'TransactionalId', transactionalId), next);

/** Lets `edit` change the response, when there is one. */
export function edited<Response>(
  answer: Answer<Response>,
  edit: (response: Response) => void,
): Answer<Response> {
  const finish = (response: Response | undefined): Response | undefined => {
    if (response !== undefined) edit(response);
    return response;
  };
  return answer instanceof Promise ? answer.then(finish) : finish(answer);
}

/** Like `edited`, for an `edit` that reports changes. Many changes reach the audit log in slices, before the response leaves. */
export function audited<Request, Response>(
  call: GuardedCall<Request, Response>,
  answer: Answer<Response>,
  edit: (response: Response) => void,
): Answer<Response> {
  const finish = (response: Response | undefined): Answer<Response> =>
    response === undefined ? undefined : call.audited(response, () => edit(response));
  return answer instanceof Promise ? answer.then(finish) : finish(answer);
}

/** Runs `edit` on the response of `first`. */
export const after =
  <Request, Response>(
    first: Guard<Request, Response>,
    edit: (response: Response, call: GuardedCall<Request, Response>, request: Request) => void,
  ): Guard<Request, Response> =>
  (request, call) =>
    audited(call, first(request, call), (response) => edit(response, call, request));

type ListKey<Message> = {
  [Key in keyof Message]: Message[Key] extends unknown[] ? Key : never;
}[keyof Message];
type ItemOf<List> = List extends (infer Item)[] ? Item : never;

/**
 * For a request with a list of resources, each with its own result. The handler gets the allowed ones. The results for the others come
 * from the `failure` of the route.
 */
export const each =
  <Request, Response, Items extends ListKey<Request>>(
    [items, results]: readonly [Items, ListKey<Response>],
    denialOf: (item: ItemOf<Request[Items]>, call: Checker) => Denial,
  ): Guard<Request, Response> =>
  (request, call) => {
    const byDenial = Map.groupBy(request[items] as ItemOf<Request[Items]>[], (item) => denialOf(item, call));
    const part = (code: Denial): Request => ({ ...request, [items]: byDenial.get(code) ?? [] });
    const codes = [...byDenial.keys()].filter((code) => code !== undefined);
    if (codes.length === 0) return call.pass(request);
    const refused = codes.flatMap((code) => call.refuse(part(code), code)![results] as unknown[]);
    return edited(call.pass(part(undefined)), (response) => {
      response[results] = (response[results] as unknown[]).concat(refused) as Response[ListKey<Response>];
    });
  };

/** Returns the results without an error. */
export const succeeded = <Result extends { readonly errorCode: number }>(
  results: readonly Result[],
): Result[] => results.filter((result) => result.errorCode === errorCode.NONE);
