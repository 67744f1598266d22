// GET /v1/changes: the names of the topics and groups that changed since a cursor, as a long poll. Clients then read the details
// from other APIs.

import type { FastifyInstance } from 'fastify';
import { type Static, Type } from 'typebox';

import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import { sendProblem, unavailableResponse } from '../../common/http/problem.ts';

/** Maximum wait of a request. */
export const changesTimeoutMsMax = 60_000;

const querySchema = Type.Object({
  after: Type.Optional(
    Type.String({
      maxLength: 128,
      description: 'Cursor of the previous response. Without it, the response is immediate.',
    }),
  ),
  timeoutMs: Type.Integer({
    minimum: 0,
    maximum: changesTimeoutMsMax,
    default: 30_000,
    description: 'Maximum time to wait for a change.',
  }),
});

const changesSchema = Type.Object(
  {
    cursor: Type.String({ description: 'Value of `after` for the next request.' }),
    reset: Type.Boolean({
      description: 'True if the changes since the cursor are unknown: reload all topics and groups.',
    }),
    topics: Type.Array(Type.String(), {
      description: 'Topics that were created or deleted, or whose partitions or configuration changed.',
    }),
    groups: Type.Array(Type.String(), {
      description:
        'Groups that were created or deleted, or whose state, members or configuration changed. Offset commits do not count.',
    }),
  },
  { $id: 'Changes' },
);

const routeSchema = {
  operationId: 'getChanges',
  summary: 'Topics and groups that changed since a cursor',
  tags: ['changes'],
  querystring: querySchema,
  response: {
    200: {
      ...Type.Ref('Changes'),
      description: 'The changes. After a timeout the lists are empty and the cursor is the same.',
    },
    ...unavailableResponse,
  },
};

export function registerChangesRoutes(app: FastifyInstance, view: BrokerView): void {
  app.addSchema(changesSchema);
  app.get<{ Querystring: Static<typeof querySchema> }>(
    '/v1/changes',
    { schema: routeSchema },
    async (request, reply) => {
      const { after, timeoutMs } = request.query;
      const { changes } = view;
      if (changes === undefined)
        return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
      const pending = changes.next(after, timeoutMs);
      if (pending === undefined)
        return sendProblem(reply, {
          status: 503,
          detail: 'Too many requests wait for changes, or the broker is shutting down.',
        });
      reply.raw.once('close', pending.cancel);
      reply.header('cache-control', 'no-store');
      return pending.answer;
    },
  );
}
