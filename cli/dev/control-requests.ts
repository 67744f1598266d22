/**
 * `caudal dev --control`: requests as JSON lines, such as `{"id":1,"action":"kill","broker":2}`. Each gets one answer with its `id`.
 * They run concurrently, because a restart can wait for the restart of another broker.
 */
import { CommandError, explain } from '../terminal/failure.ts';
import type { LocalBroker } from './local-broker.ts';
import type { LocalCluster } from './local-cluster.ts';

function running(broker: LocalBroker): LocalBroker {
  if (broker.pid === undefined)
    throw new CommandError(`broker ${broker.plan.id} does not run; restart it first`);
  return broker;
}

const actions = new Map<unknown, (broker: LocalBroker, cluster: LocalCluster) => Promise<void> | void>([
  ['kill', (broker) => broker.end('SIGKILL')],
  ['pause', (broker) => running(broker).setPaused(true)],
  ['resume', (broker, cluster) => cluster.resume(running(broker))],
  ['restart', (broker, cluster) => cluster.restart(broker)],
]);

function parsed(line: string): {
  readonly id?: unknown;
  readonly action?: unknown;
  readonly broker?: unknown;
} {
  try {
    return (JSON.parse(line) as object | null) ?? {};
  } catch {
    return {};
  }
}

/** The answer has `error` if the request has failed, and `pid` if the broker runs. */
export async function answerTo(line: string, cluster: LocalCluster): Promise<object> {
  const request = parsed(line);
  const { id } = request;
  const action = actions.get(request.action);
  const broker = cluster.brokers.find(({ plan }) => plan.id === request.broker);
  if (action === undefined)
    return {
      id,
      error: `a request is a JSON object whose action is one of ${[...actions.keys()].join(', ')}`,
    };
  if (broker === undefined) return { id, error: `broker must be a number, 1 to ${cluster.brokers.length}` };
  try {
    await action(broker, cluster);
    return { id, pid: broker.pid };
  } catch (error) {
    const message = explain(error);
    if (message === undefined) throw error;
    return { id, pid: broker.pid, error: message };
  }
}
