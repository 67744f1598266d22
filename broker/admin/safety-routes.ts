// GET /v1/safety/stop and GET /v1/safety/recovered: check what becomes unavailable if brokers stop, and if everything is
// replicated. Every broker answers from its own copy of the metadata.

import type { FastifyInstance, FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';

import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import type { SafetyView } from '../../common/admin-api/safety-view.ts';
import { sendProblem, unavailableResponse } from '../../common/http/problem.ts';
import { brokerProblemsSchema } from './broker-problem-schema.ts';

const problemsSchema = Type.Array(
  Type.Object({
    kind: Type.String({
      description:
        'offline-partitions: no replica with all records would run. under-min-isr: writes with acks=all would fail. under-replicated: a replica is not in sync. quorum-majority: too few voters of the metadata quorum would run. missing-voters: voters do not run, or are demoted. no-quorum-leader: the metadata of this broker may be outdated. unknown-broker: no such node.',
    }),
    count: Type.Integer({ description: 'Number of partitions or nodes.' }),
    names: Type.Array(Type.String(), { description: 'The first 20 of them.' }),
  }),
);

const commonFields = { problems: problemsSchema, brokerProblems: brokerProblemsSchema };

const stopQuerySchema = Type.Object({
  broker: Type.String({
    pattern: String.raw`^\d{1,10}(,\d{1,10})*$`,
    maxLength: 1000,
    description: 'IDs of the brokers that would stop together, separated by commas.',
  }),
});

const stopSchema = {
  operationId: 'getStopSafety',
  summary: 'Checks what becomes unavailable if these brokers stop',
  tags: ['safety'],
  querystring: stopQuerySchema,
  response: {
    200: {
      ...Type.Object({ safe: Type.Boolean(), waitHelps: Type.Boolean(), ...commonFields }),
      description:
        'safe: nothing else would become unavailable. A sick broker counts as stopped. waitHelps: the stop would do less harm later, when all brokers run and all replicas are in sync.',
    },
    ...unavailableResponse,
  },
};

const recoveredSchema = {
  operationId: 'getRecovery',
  summary: 'Checks if everything is replicated',
  tags: ['safety'],
  response: {
    200: {
      ...Type.Object({ recovered: Type.Boolean(), ...commonFields }),
      description: 'recovered: all replicas are in sync, and all voters run.',
    },
    ...unavailableResponse,
  },
};

export function registerSafetyRoutes(app: FastifyInstance, view: BrokerView): void {
  const answer = async (reply: FastifyReply, from: (safety: SafetyView) => object): Promise<unknown> => {
    const safety = await view.safety();
    if (safety === undefined) return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
    reply.header('cache-control', 'no-store');
    return { ...from(safety), brokerProblems: safety.brokerProblems() };
  };
  app.get<{ Querystring: Static<typeof stopQuerySchema> }>(
    '/v1/safety/stop',
    { schema: stopSchema },
    ({ query }, reply) => {
      const nodes = new Set(query.broker.split(',').map(Number));
      return answer(reply, (safety) => {
        const problems = safety.lossesWithout(nodes);
        return { safe: problems.length === 0, waitHelps: safety.waitHelps(nodes), problems };
      });
    },
  );
  app.get('/v1/safety/recovered', { schema: recoveredSchema }, (_, reply) =>
    answer(reply, (safety) => {
      const problems = safety.missingParts();
      return { recovered: problems.length === 0, problems };
    }),
  );
}
