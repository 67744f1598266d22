// GET /v1/scrub: when this broker has checked its stored batches, and which damage it has found.

import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';

import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import { sendProblem, unavailableResponse } from '../../common/http/problem.ts';

const statusSchema = Type.Object({
  oldestCheckAgeMs: Type.Union([Type.Number(), Type.Null()], {
    description:
      'No stored batch has been without a check for longer. Null until a round of the scrubber has ended with intact batches.',
  }),
  repairedRanges: Type.Integer({
    description: 'Damaged ranges that the broker has repaired since its start.',
  }),
  repairedBytes: Type.Integer(),
  quarantinedPartitions: Type.Array(Type.String(), {
    description: 'The first 100 partitions with damage that is not repaired.',
  }),
  leavingLogs: Type.Integer({
    description: 'Logs of moved partitions. Each waits until the replica that stays is read back.',
  }),
});

const routeSchema = {
  operationId: 'getScrub',
  summary: 'When this broker has checked its stored batches, and which damage it has found',
  tags: ['broker'],
  response: { 200: { ...statusSchema, description: 'The state of this broker.' }, ...unavailableResponse },
};

export function registerScrubRoute(app: FastifyInstance, view: BrokerView): void {
  app.get('/v1/scrub', { schema: routeSchema }, async (_, reply) => {
    const status = await view.scrub();
    if (status === undefined) return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
    reply.header('cache-control', 'no-store');
    return status;
  });
}
