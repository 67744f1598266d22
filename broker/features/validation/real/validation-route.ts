// GET /v1/schema-validation: the clients whose records have failed the validation of a topic on this broker.

import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';

import type { BrokerView } from '../../../../common/admin-api/broker-view.ts';
import { sendProblem, unavailableResponse } from '../../../../common/http/problem.ts';

const time = Type.Number({ description: 'Milliseconds since 1970.' });

const findingSchema = Type.Object({
  topic: Type.String(),
  clientId: Type.String({ description: '(other) stands for all further clients while the list is full.' }),
  action: Type.String({ description: 'refused, or reported if the topic only reports such batches.' }),
  reason: Type.String({ description: 'no-id, unknown-id, wrong-subject, content or unchecked.' }),
  batches: Type.Integer(),
  firstTime: time,
  lastTime: time,
  message: Type.String({
    description: 'The first fault of the last batch. It may quote a part of a record.',
  }),
  senders: Type.Array(Type.Object({ principal: Type.String(), address: Type.String() }), {
    description: 'The most recent senders with this client id.',
  }),
});

const routeSchema = {
  operationId: 'getSchemaValidation',
  summary: 'The clients whose records have failed the validation of a topic on this broker',
  tags: ['broker'],
  response: {
    200: {
      ...Type.Object({ findings: Type.Array(findingSchema) }),
      description: 'One entry for each topic, client id, action and reason. The most recent one is first.',
    },
    ...unavailableResponse,
  },
};

export function registerValidationRoute(app: FastifyInstance, view: BrokerView): void {
  app.get('/v1/schema-validation', { schema: routeSchema }, async (_, reply) => {
    const findings = view.validationFindings();
    if (findings === undefined) return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
    reply.header('cache-control', 'no-store');
    return { findings };
  });
}
