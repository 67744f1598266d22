/** The programs that use the cluster. The types are those of `caudal client`, so both have the same JSON. */
import { Type } from 'typebox';

import type { BudgetUse } from '../../common/admin-api/budget-use.ts';
import type {
  ClientCoverage,
  ClientDescription,
  ClientListing,
  TopicClients,
} from '../../common/admin-api/client-description.ts';
import { reportedValueNames } from '../../common/admin-api/reported-values.ts';
import { closed, count, epochMs, flag, schema, type Schema, text } from './schema.ts';

const { Optional } = Type;
const orNull = <S extends Type.TSchema>(one: S): Type.TUnion<[S, Type.TNull]> =>
  Type.Union([one, Type.Null()]);
const texts = (description: string): Type.TArray<Type.TString> => Type.Array(Type.String(), { description });
const rate = Type.Number({ description: 'The average of the last 30 to 60 seconds.' });

const coverage = {
  isSupported: flag('False if no broker keeps a list of clients, as with Apache Kafka.'),
  answered: Type.Array(Type.Integer(), { description: 'The brokers that have answered.' }),
  unanswered: Type.Array(
    Type.Object({
      brokerId: Type.Integer(),
      cause: Type.Enum(['unsupported', 'unavailable']),
      message: Type.String(),
    }),
    { description: 'The clients and the traffic of these brokers are missing.' },
  ),
  sinceMs: orNull(epochMs('All brokers that have answered know their clients since this time.')),
  leftOut: count('How often a full table has dropped a client, or has not admitted it.'),
};

const traffic = {
  bytes: Type.Integer(),
  records: Type.Integer(),
  requests: Type.Integer(),
  bytesPerSecond: rate,
  recordsPerSecond: rate,
  requestsPerSecond: rate,
  lastMs: orNull(epochMs('The last time that records were moved, or the time of the first request.')),
};

const repeated = { count: Type.Integer(), lastMs: epochMs('The last time that it happened.') };
const software = { softwareName: text('Reported by the client.'), softwareVersion: Type.String() };

const errors = Type.Array(
  Type.Object({
    error: text('The name of a Kafka error.'),
    isRetriable: flag('True if clients retry after this error by themselves, or expect it.'),
    api: Type.String(),
    topic: orNull(Type.String()),
    ...repeated,
  }),
);

const identity = {
  clientId: text('Reported by the client. Empty if it sends none.'),
  user: text('Such as User:ada.'),
  addresses: texts('The addresses that the brokers have seen.'),
  software: texts('Names and versions, reported by the client.'),
  connections: count('Open connections. With 0, the client has left.'),
  isOutdated: flag('True if it sends a protocol version that Kafka 4 has removed.'),
  outdatedReason: orNull(Type.String()),
};

const totals = {
  lastSeenMs: epochMs('The time of its last request.'),
  written: Type.Object(traffic),
  read: Type.Object(traffic),
  errorCount: Type.Integer(),
  throttledMs: count('The time for which quotas have paused its connections.'),
  lastThrottledMs: orNull(epochMs('The last time that a quota paused it.')),
};

export type ClientSummary = Pick<
  ClientDescription,
  | 'clientId'
  | 'user'
  | 'addresses'
  | 'software'
  | 'connections'
  | 'isOutdated'
  | 'outdatedReason'
  | 'lastSeenMs'
  | 'written'
  | 'read'
  | 'errorCount'
  | 'throttledMs'
  | 'lastThrottledMs'
> & {
  readonly writtenTopics: readonly string[];
  readonly readTopics: readonly string[];
  /** The latest error that clients do not retry by themselves. */
  readonly lastFailure: { readonly error: string; readonly lastMs: number } | null;
};

export interface ClientSummaries extends ClientCoverage {
  readonly clients: readonly ClientSummary[];
  readonly budgets: readonly BudgetUse[];
}

const budgetUse = Type.Object({
  brokerId: Type.Integer(),
  name: Type.String(),
  unit: Type.Enum(['bytes', 'descriptors']),
  used: Type.Integer(),
  limit: Type.Integer(),
  slowed: count('How often the budget has slowed a client, since the start of the broker.'),
  refused: count('How often it has refused a client.'),
  closed: count('How often it has closed a connection.'),
  largest: Type.Array(
    Type.Object({
      clientId: Type.String(),
      user: Type.String(),
      address: Type.String(),
      amount: Type.Integer(),
    }),
    { description: 'The clients that hold most. In a name, a * stands for any text.' },
  ),
});

export const clientSummariesSchema: Schema<ClientSummaries> = schema(
  Type.Object({
    ...coverage,
    budgets: Type.Array(budgetUse, { description: 'The fullest is first. Filters do not apply to them.' }),
    clients: Type.Array(
      Type.Object({
        ...identity,
        ...totals,
        writtenTopics: texts('The topics that it writes. The busiest is first.'),
        readTopics: texts('The topics that it reads. The busiest is first.'),
        lastFailure: orNull(
          Type.Object(
            { error: Type.String(), lastMs: repeated.lastMs },
            { description: 'The latest error that clients do not retry by themselves.' },
          ),
        ),
      }),
    ),
  }),
);

export interface ClientQuery {
  readonly user?: string;
  readonly topic?: string;
  readonly outdated?: boolean;
}

export const clientQuerySchema: Schema<ClientQuery> = schema(
  Type.Object(
    {
      user: Optional(Type.String({ maxLength: 1024, description: 'Only the clients of this user.' })),
      topic: Optional(
        Type.String({ maxLength: 249, description: 'Only those that write or read this topic.' }),
      ),
      outdated: Optional(flag('Only those that send old protocol versions.')),
    },
    closed,
  ),
);

export const clientParamsSchema: Schema<{ client: string }> = schema(
  Type.Object({ client: Type.String({ maxLength: 1024, description: 'The client id.' }) }),
);

const reported = Type.Unsafe<ClientDescription['reported']>(
  Type.Object(Object.fromEntries(reportedValueNames.map((name) => [name, Optional(Type.Number())])), {
    description: 'Measured and pushed by the client (KIP-714). No broker can check these values.',
  }),
);
const topicTraffic = Type.Array(Type.Object({ topic: Type.String(), ...traffic }));

const description = Type.Object({
  ...identity,
  ...totals,
  brokers: Type.Array(Type.Integer(), { description: 'The brokers that have seen it.' }),
  firstSeenMs: epochMs('Totals count from this time.'),
  instances: Type.Array(
    Type.Object({
      address: Type.String(),
      listener: Type.String(),
      ...software,
      connections: Type.Integer(),
      lastSeenMs: totals.lastSeenMs,
      isOutdated: Type.Boolean(),
    }),
  ),
  requests: count('Requests of all APIs.'),
  requestsPerSecond: rate,
  writes: topicTraffic,
  reads: topicTraffic,
  groups: texts('The groups that it has joined or committed for.'),
  transactionalIds: Type.Array(Type.String()),
  errors,
  denials: Type.Array(
    Type.Object({
      operation: Type.String(),
      resourceType: Type.String(),
      resourceName: Type.String(),
      ...repeated,
    }),
    { description: 'The rights that it needed and did not have.' },
  ),
  oldVersions: Type.Array(
    Type.Object({
      api: Type.String(),
      version: Type.Integer(),
      currentVersion: count('The oldest version that Kafka 4 has.'),
      isRefused: Type.Boolean(),
      ...repeated,
    }),
  ),
  reports: Type.Array(
    Type.Object({
      instanceId: Type.String(),
      address: Type.String(),
      ...software,
      receivedMs: epochMs('The time of its last push.'),
      intervalMs: count('The time between two pushes.'),
      isFinal: flag('True if the process has said that it closes.'),
      isCurrent: flag('False if the report is final, or if the process has missed two pushes.'),
      values: reported,
    }),
    { description: 'One for each process that has pushed metrics.' },
  ),
  reported,
  isIncomplete: flag('True if one of its lists has reached a limit of a broker.'),
  hasHiddenNames: flag('True if it uses topics, groups or transactional ids that you may not describe.'),
});

export const clientListingSchema: Schema<ClientListing> = schema(
  Type.Object({
    ...coverage,
    clients: Type.Array(description, { description: 'One for each user that has used this client id.' }),
  }),
);

const topicClients = Type.Array(Type.Object({ ...identity, ...traffic, errors }), {
  description: 'Traffic and errors are those of this topic. The busiest client is first.',
});

export const topicClientsSchema: Schema<TopicClients> = schema(
  Type.Object({ ...coverage, producers: topicClients, consumers: topicClients }),
);
