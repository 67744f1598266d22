// POST /v1/brokers/{broker}/absence: an operator, or a program that manages the machines, reports why a broker is absent.

import type { FastifyInstance } from 'fastify';
import { type Static, Type } from 'typebox';

import { AbsenceRefusal, absenceReasons } from '../../common/admin-api/absence-control.ts';
import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import { problemResponse, sendProblem, unavailableResponse } from '../../common/http/problem.ts';

const paramsSchema = Type.Object({ broker: Type.Integer({ minimum: 0, description: 'ID of the broker.' }) });

const bodySchema = Type.Object(
  {
    reason: Type.Union(
      absenceReasons.map((reason) => Type.Literal(reason)),
      {
        description:
          'Other brokers replace the replicas of this broker after broker.restarting.grace.ms, after broker.gone.grace.ms, or at once if its volume is lost.',
      },
    ),
  },
  { additionalProperties: false },
);

const routeSchema = {
  operationId: 'reportAbsence',
  summary: 'Tell why a broker is away',
  tags: ['broker'],
  params: paramsSchema,
  body: bodySchema,
  response: {
    204: { type: 'null', description: 'The reason is stored until the broker returns.' },
    404: problemResponse('The broker is not registered.'),
    ...unavailableResponse,
  },
};

export function registerAbsenceRoutes(app: FastifyInstance, view: BrokerView): void {
  app.post<{ Params: Static<typeof paramsSchema>; Body: Static<typeof bodySchema> }>(
    '/v1/brokers/:broker/absence',
    { schema: routeSchema },
    async ({ params, body }, reply) => {
      const { absences } = view;
      if (absences === undefined)
        return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
      try {
        await absences.report(params.broker, body.reason);
      } catch (error) {
        if (!(error instanceof AbsenceRefusal)) throw error;
        const status = error.kind === 'unknown-broker' ? 404 : 503;
        return sendProblem(reply, { status, detail: error.message });
      }
      return reply.code(204).send();
    },
  );
}
