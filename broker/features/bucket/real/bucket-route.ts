// GET /v1/bucket: what this broker knows about its bucket.

import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';

import type { BrokerView } from '../../../../common/admin-api/broker-view.ts';
import { sendProblem, unavailableResponse } from '../../../../common/http/problem.ts';

const time = Type.Number({ description: 'Milliseconds since 1970.' });

const problemSchema = Type.Object({
  reason: Type.String({
    description:
      'no-bucket, credentials, denied, unavailable: errors of the bucket. feature: a node of the cluster cannot read objects. superseded: another cluster owns the objects. damaged: an object is missing or has wrong bytes.',
  }),
  message: Type.String(),
  since: time,
});

const progressSchema = Type.Object({
  kind: Type.String({ description: 'point: a restore point. topic: the restore of a topic.' }),
  name: Type.String({ description: 'The number of the point, or the name of the topic.' }),
  done: Type.Integer({ description: 'Bytes of a point, or offsets of a topic.' }),
  total: Type.Integer(),
  perSecond: Type.Optional(Type.Integer({ description: 'The mean of the last minute.' })),
  remainingMs: Type.Optional(Type.Integer()),
});

const routeSchema = {
  operationId: 'getBucket',
  summary: 'The state of the bucket, as this broker sees it',
  tags: ['broker'],
  response: {
    200: {
      ...Type.Object({
        url: Type.Union([Type.String(), Type.Null()], {
          description: 'Null if the settings name no bucket.',
        }),
        isTested: Type.Boolean({ description: 'False until the first test of the bucket has ended.' }),
        problem: Type.Union([problemSchema, Type.Null()]),
        findings: Type.Optional(
          Type.Array(Type.Object({ level: Type.String(), message: Type.String() }), {
            description:
              'Settings of the bucket itself, each with its cure. The level is unfit or advice. Missing if there are none.',
          }),
        ),
        pendingBytes: Type.Integer({
          description:
            'An estimate of the bytes that wait for their upload, in the partitions that it leads.',
        }),
        storedBytes: Type.Integer({ description: 'Bytes of those partitions in the bucket.' }),
        restorePoint: Type.Union(
          [
            Type.Object({ time, failedPartitions: Type.Integer(), oldestTime: Type.Optional(time) }),
            Type.Null(),
          ],
          {
            description:
              'The newest restore point, and in oldestTime the time back to which restores reach. Only the active controller knows it.',
          },
        ),
        restoredFrom: Type.Union(
          [
            Type.Object({
              number: Type.Integer(),
              time,
              failedPartitions: Type.Integer(),
              incompletePartitions: Type.Optional(Type.Integer()),
              isCut: Type.Optional(Type.Boolean()),
              writer: Type.Optional(Type.String()),
              clusterId: Type.Optional(Type.String()),
            }),
            Type.Null(),
          ],
          {
            description:
              'The restore point from which this cluster was last restored, with the name of the cluster that wrote it. A clone also has the id of that cluster. incompletePartitions counts the partitions that lack records of the point, because their objects were gone. Without isCut, the point can have parts of transactions, and later records.',
          },
        ),
        otherClusters: Type.Union(
          [Type.Array(Type.Object({ clusterId: Type.String(), time })), Type.Null()],
          {
            description:
              'Other clusters with restore points under the same prefix, each with the time of its newest point. Only the active controller knows them.',
          },
        ),
        progress: Type.Optional(
          Type.Array(progressSchema, {
            description: 'The work that runs. Missing if there is none. Only the active controller knows it.',
          }),
        ),
      }),
      description: 'Also if there is no bucket, or if it has a problem.',
    },
    ...unavailableResponse,
  },
};

export function registerBucketRoute(app: FastifyInstance, view: BrokerView): void {
  app.get('/v1/bucket', { schema: routeSchema }, async (_, reply) => {
    const status = view.bucket();
    if (status === undefined) return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
    reply.header('cache-control', 'no-store');
    return status;
  });
}
