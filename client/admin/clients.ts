/**
 * Lists the clients of a cluster. Each broker knows only its own clients, so all brokers are asked, and their answers are merged. A
 * broker that does not answer is named in the result. Only a missing right is an error.
 */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeClientsApi,
  type DescribeClientsRequest,
  describeClientsRequest,
  type DescribeClientsResponseBudget,
} from '../../common/protocol/generated/describe-clients.ts';
import type { BudgetUse } from '../../common/admin-api/budget-use.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError, BadResponseError, KafkaClientError, UnsupportedApiError } from '../errors.ts';
import type {
  ClientDescription,
  ClientListing,
  ClientTopicTraffic,
  TopicClient,
  TopicClients,
  UnansweredBroker,
} from '../../common/admin-api/client-description.ts';
import {
  busiestFirst,
  byText,
  type ClientOnBroker,
  groupsOf,
  mergeClient,
  topicsUsedBy,
} from './clients/client-merge.ts';
import { type BrokerDescription, describeCluster } from './cluster-description.ts';

export interface ClientFilter {
  readonly clientId?: string | undefined;
  /** `ada` or `User:ada`. */
  readonly user?: string | undefined;
  /** Only clients that write or read this topic. */
  readonly topic?: string | undefined;
  /** If true, only clients that use old protocol versions. */
  readonly isOutdated?: boolean | undefined;
}

interface BrokerClients {
  readonly brokerId: number;
  readonly sinceMs: number;
  readonly leftOut: number;
  readonly clients: readonly ClientOnBroker[];
  readonly budgets: readonly DescribeClientsResponseBudget[];
}

/** A broker answers from memory. One that hangs must not delay the answers of the others for long. */
const timeoutMs = 10_000;
/** A full table has about 20 pages. */
const pagesMax = 200;

const refusedRights: ReadonlySet<number> = new Set([
  errorCode.CLUSTER_AUTHORIZATION_FAILED,
  errorCode.TOPIC_AUTHORIZATION_FAILED,
]);

async function pagesOf(
  cluster: Cluster,
  brokerId: number,
  request: DescribeClientsRequest,
): Promise<BrokerClients> {
  const connection = await cluster.node(brokerId);
  const clients: ClientOnBroker[] = [];
  let cursor = 0;
  for (let pages = 0; pages < pagesMax; pages++) {
    const page = await connection.request(describeClientsApi, { ...request, cursor }, { timeoutMs });
    if (page.errorCode !== errorCode.NONE) {
      const isAboutTopic = page.errorCode === errorCode.TOPIC_AUTHORIZATION_FAILED;
      throw new ApiError(page.errorCode, isAboutTopic ? (request.topic ?? '') : 'the cluster');
    }
    for (const client of page.clients) clients.push({ ...client, brokerId });
    if (page.nextCursor < 0) return { ...page, brokerId, clients };
    cursor = page.nextCursor;
  }
  throw new BadResponseError(connection.address, `its list of clients has more than ${pagesMax} pages`);
}

async function askBroker(
  cluster: Cluster,
  { id: brokerId, isFenced }: BrokerDescription,
  request: DescribeClientsRequest,
  silent: ReadonlySet<number>,
): Promise<BrokerClients | UnansweredBroker> {
  if (isFenced) return { brokerId, cause: 'unavailable', message: 'it is not active' };
  if (silent.has(brokerId)) return { brokerId, cause: 'unavailable', message: 'it does not answer' };
  try {
    return await pagesOf(cluster, brokerId, request);
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    if (error instanceof ApiError && refusedRights.has(error.code)) throw error;
    return error instanceof UnsupportedApiError
      ? { brokerId, cause: 'unsupported', message: 'it keeps no list of clients' }
      : { brokerId, cause: 'unavailable', message: error.message };
  }
}

/** `silent` has the brokers that are known not to answer. Nobody waits for them. */
async function askAll(
  cluster: Cluster,
  fields: Partial<DescribeClientsRequest>,
  silent: ReadonlySet<number>,
): Promise<ClientListing> {
  const { brokers } = await describeCluster(cluster);
  const request = describeClientsRequest(fields);
  const results = await Promise.all(brokers.map((broker) => askBroker(cluster, broker, request, silent)));
  const answers = results.filter((result) => 'clients' in result);
  const unanswered = results.filter((result) => 'cause' in result);
  const parts = answers.flatMap((answer) => answer.clients);
  return {
    isSupported: answers.length > 0 || !unanswered.some(({ cause }) => cause === 'unsupported'),
    answered: answers.map(({ brokerId }) => brokerId),
    unanswered,
    sinceMs: answers.length === 0 ? null : Math.max(...answers.map(({ sinceMs }) => sinceMs)),
    leftOut: answers.reduce((total, { leftOut }) => total + leftOut, 0),
    clients: groupsOf(parts, ({ clientId, user }) => [clientId, user])
      .map(mergeClient)
      .sort((left, right) => byText(left.clientId, right.clientId) || byText(left.user, right.user)),
  };
}

export interface BudgetListing {
  /** The fullest is first. */
  readonly budgets: readonly BudgetUse[];
  readonly unanswered: readonly UnansweredBroker[];
}

/** Rejects with ApiError if the caller lacks the right Describe on the cluster. */
export async function describeBudgets(
  cluster: Cluster,
  silent: ReadonlySet<number> = new Set(),
): Promise<BudgetListing> {
  const { brokers } = await describeCluster(cluster);
  // Release 0.3.0 ignores `onlyBudgets`. No client has this user, so it lists none.
  const request = describeClientsRequest({ onlyBudgets: true, user: '' });
  const results = await Promise.all(brokers.map((broker) => askBroker(cluster, broker, request, silent)));
  const budgets: BudgetUse[] = [];
  const unanswered: UnansweredBroker[] = [];
  for (const result of results) {
    const { brokerId } = result;
    if ('cause' in result) unanswered.push(result);
    else if (result.budgets.length === 0)
      unanswered.push({ brokerId, cause: 'unsupported', message: 'its release has no budgets' });
    else
      for (const budget of result.budgets)
        budgets.push({ brokerId, ...budget, unit: budget.name === 'descriptors' ? 'descriptors' : 'bytes' });
  }
  budgets.sort((left, right) => right.used / right.limit - left.used / left.limit);
  return { budgets, unanswered };
}

const principalOf = (user: string): string => (user.startsWith('User:') ? user : `User:${user}`);

/** Rejects with ApiError if the caller lacks the right Describe on the cluster. */
export async function describeClients(
  cluster: Cluster,
  filter: ClientFilter = {},
  silent: ReadonlySet<number> = new Set(),
): Promise<ClientListing> {
  const { clientId = null, user, topic, isOutdated = false } = filter;
  const listing = await askAll(
    cluster,
    { clientId, user: user === undefined ? null : principalOf(user) },
    silent,
  );
  // These filters apply after the merge. A broker that has only the group of a client knows neither its topics nor its Fetch version.
  const isWanted = (client: ClientDescription): boolean =>
    (!isOutdated || client.isOutdated) &&
    (topic === undefined ||
      [...topicsUsedBy(client, 'writes'), ...topicsUsedBy(client, 'reads')].some(
        (one) => one.topic === topic,
      ));
  return { ...listing, clients: listing.clients.filter(isWanted) };
}

function topicClient(client: ClientDescription, { topic, ...traffic }: ClientTopicTraffic): TopicClient {
  const { clientId, user, addresses, software, connections, isOutdated, outdatedReason } = client;
  const errors = client.errors.filter((error) => error.topic === topic);
  return { clientId, user, addresses, software, connections, ...traffic, isOutdated, outdatedReason, errors };
}

/** Returns who writes and who reads a topic. Rejects with ApiError without the right Describe on the cluster and on the topic. */
export async function describeTopicClients(
  cluster: Cluster,
  topic: string,
  silent: ReadonlySet<number> = new Set(),
): Promise<TopicClients> {
  const { clients, ...coverage } = await askAll(cluster, { topic }, silent);
  const clientsThat = (use: 'writes' | 'reads'): TopicClient[] =>
    clients
      .flatMap((client) =>
        topicsUsedBy(client, use)
          .filter((one) => one.topic === topic)
          .map((one) => topicClient(client, one)),
      )
      .sort(busiestFirst);
  return { ...coverage, producers: clientsThat('writes'), consumers: clientsThat('reads') };
}

/** Returns the producers of each topic. The busiest is first. */
export function producersIn(clients: readonly ClientDescription[]): Map<string, TopicClient[]> {
  const writes = clients.flatMap((client) =>
    topicsUsedBy(client, 'writes').map((traffic) => ({ client, traffic })),
  );
  const producers = new Map<string, TopicClient[]>();
  for (const [topic, same] of Map.groupBy(writes, ({ traffic }) => traffic.topic))
    producers.set(topic, same.map(({ client, traffic }) => topicClient(client, traffic)).sort(busiestFirst));
  return producers;
}
