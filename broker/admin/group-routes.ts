// GET /v1/groups: the status of the named groups, with their lag. The lag counts only records that can still be consumed. The
// response is sent group by group, and the event loop runs in between.

import { Readable } from 'node:stream';

import type { FastifyInstance } from 'fastify';
import { type Static, Type } from 'typebox';

import { withLongs } from '../../common/base/long.ts';
import { groupsAskedMax } from '../limits.ts';
import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import type { GroupStatusView } from '../../common/admin-api/group-status.ts';
import { systemTimers } from '../../common/os/timers.ts';
import { sendProblem, unavailableResponse } from '../../common/http/problem.ts';

const optional = (description: string): Type.TOptional<Type.TInteger> =>
  Type.Optional(Type.Integer({ description }));

const querySchema = Type.Object({
  group: Type.Array(Type.String(), {
    minItems: 1,
    maxItems: groupsAskedMax,
    description: 'Group id. Repeat the parameter for several groups.',
  }),
});

const lagSchema = Type.Object(
  {
    records: optional(
      'Number of offsets from the committed offset, or else the log start offset, to the last offset that can be consumed.',
    ),
    bytes: optional('The same lag in bytes of the log.'),
    seconds: Type.Optional(Type.Number({ description: 'Age of the next record to consume.' })),
  },
  { description: 'Unknown values are absent.' },
);

const lossSchema = Type.Object({
  fromOffset: Type.Integer(),
  endOffset: Type.Integer({ description: 'The first offset that is not lost.' }),
  firstTimestamp: Type.Integer({ description: 'The records were written from this time on; -1 if unknown.' }),
  lastTimestamp: Type.Integer(),
  expiredAt: Type.Integer(),
});

const retentionSchema = Type.Object(
  {
    expiresInSeconds: optional('Time until unread records expire, at the present speed.'),
    lostRecords: Type.Integer({
      description: 'Offsets that were deleted before the group had committed them.',
    }),
    losses: Type.Array(lossSchema),
  },
  { description: 'Absent while no records are lost, and none are known to be in danger.' },
);

const count = (description: string): Type.TInteger => Type.Integer({ description });

const backlogSchema = Type.Object(
  {
    ready: count('Records that a member can get.'),
    locked: count('Records that members hold.'),
    waitingForBackoff: count('Records that wait for their next delivery.'),
    waitingForKey: count('Records that wait for an earlier one with the same key.'),
    waitingForDeadLetter: count('Records whose dead letter is not written yet.'),
    usefulWorkers: count('Records that could be locked at the same time.'),
    busyWorkers: count('Members that hold locks.'),
    oldestSeconds: Type.Optional(Type.Number({ description: 'Age of the oldest unfinished record.' })),
    deadLetterError: Type.Optional(
      Type.String({ description: 'Why the last write of dead letters has failed.' }),
    ),
  },
  {
    description:
      'The unfinished records of a share group. Absent if the leader or the share coordinator does not respond.',
  },
);

const partitionSchema = Type.Object({
  topic: Type.String(),
  partition: Type.Integer(),
  committedOffset: optional('Absent if no offset is committed. For a share group: its start offset.'),
  startOffset: optional('Log start offset; absent until the leader of the partition has responded.'),
  endOffset: optional('High watermark.'),
  memberId: Type.Optional(Type.String({ description: 'Member that the partition is assigned to.' })),
  memberCount: optional('For a share group: the number of members that the partition is assigned to.'),
  lag: lagSchema,
  backlog: Type.Optional(backlogSchema),
  retention: Type.Optional(retentionSchema),
});

const memberSchema = Type.Object({
  memberId: Type.String(),
  instanceId: Type.Optional(Type.String({ description: 'Set for a static member.' })),
  clientId: Type.String(),
  host: Type.String({ description: 'Address of the client.' }),
  partitions: Type.Integer({ description: 'Number of assigned partitions.' }),
});

const groupSchema = Type.Object(
  {
    groupId: Type.String(),
    found: Type.Boolean(),
    available: Type.Boolean({
      description: 'False if the status is unknown now; the other fields are then absent.',
    }),
    protocol: Type.Optional(
      Type.Union([Type.Literal('classic'), Type.Literal('consumer'), Type.Literal('share')]),
    ),
    state: Type.Optional(Type.String()),
    generation: optional('Generation of a classic group, epoch of another group.'),
    coordinator: optional('Node id of the coordinating broker.'),
    members: Type.Optional(Type.Array(memberSchema)),
    lastRebalance: Type.Optional(
      Type.Object(
        { timeMs: Type.Integer(), reason: Type.String() },
        { description: 'The latest rebalance since the start of the broker.' },
      ),
    ),
    lastResetId: Type.Optional(Type.String({ description: 'The id of the last reset that had one.' })),
    partitions: Type.Optional(Type.Array(partitionSchema)),
  },
  { $id: 'Group' },
);

const groupsSchema = Type.Object({ groups: Type.Array(Type.Ref('Group')) }, { $id: 'Groups' });

const routeSchema = {
  operationId: 'getGroups',
  summary: 'Status and lag of groups',
  tags: ['groups'],
  querystring: querySchema,
  response: {
    200: {
      ...Type.Ref('Groups'),
      description: 'The groups, in the order of the request.',
    },
    ...unavailableResponse,
  },
};

async function* piecesOf(groups: GroupStatusView, groupIds: readonly string[]): AsyncGenerator<string> {
  // All lookups begin at once, so that their timeouts do not add up.
  const progress = new Map(
    Array.from(new Set(groupIds), (groupId) => [groupId, groups.shareProgress(groupId)]),
  );
  yield '{"groups":[';
  for (const [at, groupId] of groupIds.entries()) {
    const status = groups.status(groupId, await progress.get(groupId));
    yield `${at === 0 ? '' : ','}${JSON.stringify(status, withLongs)}`;
    await systemTimers.budget.nextSlice();
  }
  yield ']}';
}

export function registerGroupRoutes(app: FastifyInstance, view: BrokerView): void {
  app.addSchema(groupSchema);
  app.addSchema(groupsSchema);
  app.get<{ Querystring: Static<typeof querySchema> }>(
    '/v1/groups',
    { schema: routeSchema },
    async (request, reply) => {
      const { groups } = view;
      if (groups === undefined) return sendProblem(reply, { status: 503, detail: 'The broker is starting.' });
      return reply
        .type('application/json; charset=utf-8')
        .header('cache-control', 'no-store')
        .send(Readable.from(piecesOf(groups, request.query.group)));
    },
  );
}
