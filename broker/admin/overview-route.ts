// GET /v1/brokers: all brokers of the cluster, and how many partitions they hold. Every broker answers from its own copy of the metadata.

import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';

import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import { sendProblem, unavailableResponse } from '../../common/http/problem.ts';
import { brokerProblemsSchema } from './broker-problem-schema.ts';

const brokerSchema = Type.Object({
  id: Type.Integer(),
  state: Type.Union([Type.Literal('active'), Type.Literal('shutting-down'), Type.Literal('fenced')], {
    description:
      'shutting-down: it is stopping, is demoted, or cannot write to its disk. fenced: it is away.',
  }),
  absence: Type.String({ description: 'Why it is away, if it is: the value of its setting broker.absence.' }),
  rack: Type.Union([Type.String(), Type.Null()]),
  machine: Type.Union([Type.String(), Type.Null()], {
    description: 'Its broker.machine or its host name. Null if it is unknown, and for a single broker.',
  }),
  voter: Type.Boolean({ description: 'It votes in the metadata quorum.' }),
  draining: Type.Boolean({ description: 'Its replicas move to other brokers.' }),
  leaders: Type.Integer({ description: 'Number of partitions that it leads.' }),
  replicas: Type.Integer({ description: 'Number of its replicas, with those that it is getting or losing.' }),
  notInSync: Type.Integer({ description: 'Number of its replicas that are not in sync.' }),
});

const stoppingLossSchema = Type.Object({
  kind: Type.Union([Type.Literal('rack'), Type.Literal('machine')]),
  name: Type.String(),
  brokers: Type.Array(Type.Integer()),
  stopsQuorum: Type.Boolean({ description: 'The other voters would be no majority.' }),
  partitions: Type.Integer({
    description: 'Number of partitions that would have fewer replicas than min.insync.replicas.',
  }),
  topics: Type.Array(Type.String(), { description: 'The first 20 topics with such a partition.' }),
  isAvoidable: Type.Boolean({
    description: 'Other voters or another placement would avoid a part of it, with the same brokers.',
  }),
});

const routeSchema = {
  operationId: 'getBrokers',
  summary: 'All brokers of the cluster, and how many partitions they hold',
  tags: ['broker'],
  response: {
    200: {
      ...Type.Object({
        quorumLeader: Type.Integer({
          description: 'ID of the node that leads the metadata quorum; -1 if this broker knows none.',
        }),
        replicationFactorMax: Type.Integer({
          description: 'The highest number of replicas of a partition. The cluster needs as many brokers.',
        }),
        topicsAtMax: Type.Array(Type.String(), { description: 'The first 20 topics with so many replicas.' }),
        unreplicatedTopics: Type.Array(Type.String(), {
          description: 'The first 20 topics with a single replica.',
        }),
        brokers: Type.Array(brokerSchema),
        brokerProblems: Type.Optional(brokerProblemsSchema),
        stoppingLosses: Type.Optional(
          Type.Array(stoppingLossSchema, {
            description: 'Each rack and machine whose loss would stop writes. Avoidable ones come first.',
          }),
        ),
      }),
      description: 'Brokers that are registered, also those that are away.',
    },
    ...unavailableResponse,
  },
};

export function registerOverviewRoute(app: FastifyInstance, view: BrokerView): void {
  app.get('/v1/brokers', { schema: routeSchema }, async (_, reply) => {
    const overview = await view.overview();
    if (overview === undefined) return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
    reply.header('cache-control', 'no-store');
    return overview;
  });
}
