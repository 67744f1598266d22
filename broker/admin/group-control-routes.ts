// POST /v1/groups/{group}/reset and /rebalance: administrative actions on a running group. The server does not retry. After a lost
// response, the caller repeats a reset with the same id; before it repeats a rebalance, it should check the group.
// POST /v1/group-owners: the operator names the resources that manage groups.

import type { FastifyInstance, FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';

import type { BrokerView } from '../../common/admin-api/broker-view.ts';
import {
  ControlRefusal,
  type ControlRefusalKind,
  groupOwnerLeaseMs,
  type ResetRequest,
} from '../../common/admin-api/group-control.ts';
import { problemResponse, sendProblem, unavailableResponse } from '../../common/http/problem.ts';

/** Enough for about 10,000 partitions with their names. */
const bodyBytesMax = 1024 * 1024;

const paramsSchema = Type.Object({ group: Type.String({ description: 'Id of the group.' }) });

const resetSchema = Type.Object(
  {
    to: Type.Union(
      [Type.Literal('earliest'), Type.Literal('latest'), Type.Literal('time'), Type.Literal('offsets')],
      { description: 'New position of the group.' },
    ),
    timeMs: Type.Optional(
      Type.Integer({
        minimum: 0,
        description:
          'Only for "time": milliseconds since the epoch. Finds the first record at or after it, or else the log end.',
      }),
    ),
    offsets: Type.Optional(
      Type.Array(
        Type.Object({
          topic: Type.String(),
          partition: Type.Integer({ minimum: 0 }),
          offset: Type.Integer({ minimum: 0 }),
        }),
        { minItems: 1, description: 'Only for "offsets": only these partitions are reset.' },
      ),
    ),
    topics: Type.Optional(
      Type.Array(Type.String(), {
        minItems: 1,
        description:
          'Resets all partitions of these topics. Default: every topic that the group reads. Not allowed with offsets.',
      }),
    ),
    dryRun: Type.Boolean({ default: false, description: 'Only returns what would change.' }),
    id: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 256,
        description:
          'Idempotency key: if the last reset of the group has this id, nothing changes. So a client can safely retry.',
      }),
    ),
  },
  { additionalProperties: false },
);

const answerSchema = Type.Object(
  {
    dryRun: Type.Boolean(),
    alreadyDone: Type.Optional(
      Type.Literal(true, { description: 'The last reset of the group has this id, so nothing was changed.' }),
    ),
    fencedMembers: Type.Integer({ description: 'Members that were fenced and must rejoin.' }),
    offsets: Type.Array(
      Type.Object({
        topic: Type.String(),
        partition: Type.Integer(),
        from: Type.Optional(Type.Integer({ description: 'Absent if no offset was committed.' })),
        to: Type.Integer(),
        asked: Type.Optional(
          Type.Integer({ description: 'The requested offset, if it is outside the log.' }),
        ),
      }),
    ),
  },
  { $id: 'GroupReset' },
);

const rebalanceSchema = Type.Object(
  { members: Type.Integer({ description: 'Members that must rejoin.' }) },
  { $id: 'GroupRebalance' },
);

const refusals = {
  404: problemResponse('The group does not exist.'),
  ...unavailableResponse,
};

const resetRoute = {
  operationId: 'resetGroup',
  summary: 'Set the offsets of a group and fence its members, or those of an empty share group',
  tags: ['groups'],
  params: paramsSchema,
  body: resetSchema,
  response: {
    200: {
      ...Type.Ref('GroupReset'),
      description: 'The reset is complete and durable, or this is the result of a dry run.',
    },
    400: problemResponse('The request is inconsistent, or names partitions that do not exist.'),
    409: problemResponse('This broker cannot read the log of a partition, or a share group has members.'),
    ...refusals,
  },
};

const rebalanceRoute = {
  operationId: 'rebalanceGroup',
  summary: 'Begin a rebalance of a group',
  tags: ['groups'],
  params: paramsSchema,
  response: {
    202: { ...Type.Ref('GroupRebalance'), description: 'The rebalance has begun.' },
    409: problemResponse('The group has no members.'),
    ...refusals,
  },
};

const ownersSchema = Type.Object(
  {
    owners: Type.Array(
      Type.Object({
        groupId: Type.String({ maxLength: 255 }),
        owner: Type.String({ maxLength: 512, description: 'The resource, as kind/namespace/name.' }),
      }),
      { maxItems: 1000 },
    ),
  },
  { additionalProperties: false },
);

const ownersRoute = {
  operationId: 'reportGroupOwners',
  summary: 'Name the Kubernetes resources that manage groups',
  tags: ['groups'],
  body: ownersSchema,
  response: {
    200: Type.Object(
      {
        leaseMs: Type.Integer({
          description: 'This broker forgets an owner after this time without a report.',
        }),
      },
      { description: 'The console shows the owners of the groups that this broker coordinates.' },
    ),
    ...unavailableResponse,
  },
};

const statusOf: Readonly<Record<ControlRefusalKind, number>> = {
  'unknown-group': 404,
  'no-members': 409,
  'has-members': 409,
  'unknown-partition': 400,
  'unreadable-partition': 409,
  unavailable: 503,
};

const refuse = (
  reply: FastifyReply,
  { kind, detail, kafkaErrorCode }: ControlRefusal,
): Promise<FastifyReply> => sendProblem(reply, { status: statusOf[kind], detail, kafkaErrorCode });

const notServing = { status: 503, detail: 'The broker is starting.' };

/** Returns an error message if the fields of the request contradict each other. */
function resetProblem({ to, timeMs, offsets, topics }: Static<typeof resetSchema>): string | undefined {
  if ((to === 'time') !== (timeMs !== undefined))
    return 'timeMs is required for "time", and only allowed there.';
  if ((to === 'offsets') !== (offsets !== undefined))
    return 'offsets is required for "offsets", and only allowed there.';
  if (offsets !== undefined && topics !== undefined) return 'topics is not allowed together with offsets.';
  return undefined;
}

function requestOf({ to, timeMs, offsets, topics, dryRun, id }: Static<typeof resetSchema>): ResetRequest {
  return {
    to,
    dryRun,
    ...(timeMs === undefined ? {} : { timeMs }),
    ...(offsets === undefined ? {} : { offsets }),
    ...(topics === undefined ? {} : { topics }),
    ...(id === undefined ? {} : { id }),
  };
}

export function registerGroupControlRoutes(app: FastifyInstance, view: BrokerView): void {
  app.addSchema(answerSchema);
  app.addSchema(rebalanceSchema);
  app.post<{ Body: Static<typeof ownersSchema> }>(
    '/v1/group-owners',
    { schema: ownersRoute, bodyLimit: bodyBytesMax },
    async (request, reply) => {
      if (view.control === undefined) return sendProblem(reply, notServing);
      view.control.reportOwners(request.body.owners);
      return { leaseMs: groupOwnerLeaseMs };
    },
  );
  app.post<{ Params: Static<typeof paramsSchema>; Body: Static<typeof resetSchema> }>(
    '/v1/groups/:group/reset',
    { schema: resetRoute, bodyLimit: bodyBytesMax },
    async (request, reply) => {
      const { control } = view;
      if (control === undefined) return sendProblem(reply, notServing);
      const fault = resetProblem(request.body);
      if (fault !== undefined) return sendProblem(reply, { status: 400, detail: fault });
      const answer = await control.reset(request.params.group, requestOf(request.body));
      return answer instanceof ControlRefusal ? refuse(reply, answer) : answer;
    },
  );
  app.post<{ Params: Static<typeof paramsSchema> }>(
    '/v1/groups/:group/rebalance',
    { schema: rebalanceRoute },
    async (request, reply) => {
      const { control } = view;
      if (control === undefined) return sendProblem(reply, notServing);
      const answer = await control.rebalance(request.params.group);
      return answer instanceof ControlRefusal
        ? refuse(reply, answer)
        : reply.code(202).send({ members: answer });
    },
  );
}
