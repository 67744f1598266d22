/** `caudal broker demote` and `undemote`. Each changes `broker.demoted`, and waits until the controller has acted. */
import {
  avoidSickBrokers,
  describeBrokerProblems,
  describeCluster,
} from '../../client/admin/cluster-description.ts';
import { alterConfigs, type ConfigChange } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import type { BrokerProblem } from '../../common/admin-api/broker-problem.ts';
import { sleep } from '../../common/port/timers.ts';
import { brokerProblemLines } from '../terminal/broker-problems.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';

export interface DemoteOptions {
  readonly output: OutputForm;
  readonly dryRun: boolean;
}

const demotedConfig = 'broker.demoted';
const pauseMs = 200;

const isManual = ({ cause }: BrokerProblem): boolean => cause === 'manual';

async function alter(
  cluster: Cluster,
  id: number,
  change: ConfigChange,
  validateOnly = false,
): Promise<void> {
  await avoidSickBrokers(cluster, await describeBrokerProblems(cluster));
  await cluster.retry(() =>
    alterConfigs(cluster, { type: 'broker', name: String(id) }, change, { validateOnly }),
  );
}

/** Returns the problems of the broker as soon as they are as wanted, or else at the timeout. */
async function problemsWhen(
  cluster: Cluster,
  id: number,
  isWanted: (problems: readonly BrokerProblem[]) => boolean,
): Promise<readonly BrokerProblem[]> {
  const { clock, timers } = cluster.ports;
  const deadline = clock.monotonic() + cluster.retryTimeoutMs;
  for (;;) {
    const all = await cluster.retry(() => describeBrokerProblems(cluster));
    const problems = all?.filter(({ broker }) => broker === id) ?? [];
    if (isWanted(problems) || clock.monotonic() >= deadline) return problems;
    await sleep(timers, pauseMs);
  }
}

async function print(
  output: OutputForm,
  value: { broker: number; demoted: boolean },
  text: string,
): Promise<void> {
  process.stdout.write(
    await render(output, { value, names: () => [String(value.broker)], text: () => text }),
  );
}

export async function demoteCommand(cluster: Cluster, id: number, options: DemoteOptions): Promise<void> {
  const { output, dryRun } = options;
  const { brokers } = await describeCluster(cluster);
  const broker = brokers.find((one) => one.id === id);
  if (broker === undefined) throw new CommandError(`there is no broker ${id}; see \`caudal broker list\``);
  if (broker.isFenced) throw new CommandError(`broker ${id} is fenced, so it leads no partitions`);
  if (brokers.length === 1)
    throw new CommandError(`broker ${id} is the only broker, so no other can lead its partitions`);
  // Apache Kafka and older releases would store the setting, and ignore it.
  if ((await describeBrokerProblems(cluster)) === undefined)
    throw new CommandError('a demotion needs Caudal 0.4.0 or later, and the right to describe the cluster');
  await alter(cluster, id, { set: new Map([[demotedConfig, 'true']]), remove: [] }, dryRun);
  if (dryRun) return print(output, { broker: id, demoted: false }, `Broker ${id} would be demoted.\n`);
  const hasEffect = (problems: readonly BrokerProblem[]): boolean =>
    problems.some(isManual) && problems.some(({ isDemoted }) => isDemoted);
  const problems = await problemsWhen(cluster, id, hasEffect);
  const undo = `\`caudal broker undemote ${id}\``;
  if (!hasEffect(problems)) {
    const reason = problems.find(isManual)?.message ?? 'The active controller may not run Caudal 0.4.0 yet.';
    throw new CommandError(`the demotion is stored, but has no effect yet. ${reason} ${undo} withdraws it`);
  }
  await print(output, { broker: id, demoted: true }, `Broker ${id} is demoted.\n`);
  if (output === 'text') printMessage(`its partitions have one in-sync replica fewer until you run ${undo}`);
}

export async function undemoteCommand(cluster: Cluster, id: number, output: OutputForm): Promise<void> {
  await alter(cluster, id, { set: new Map(), remove: [demotedConfig] });
  const problems = await problemsWhen(cluster, id, (own) => !own.some(isManual));
  if (problems.some(isManual))
    throw new CommandError('the demotion is withdrawn, but has not ended yet; see `caudal cluster status`');
  const demoted = problems.some(({ isDemoted }) => isDemoted);
  const text = demoted
    ? `${brokerProblemLines(problems)}It returns by itself when it is healthy.\n`
    : `Broker ${id} may lead partitions again.\n`;
  await print(output, { broker: id, demoted }, text);
}
