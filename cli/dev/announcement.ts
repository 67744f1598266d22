/** The output of `caudal dev` when its brokers are ready: commands to try for people, or one line of JSON for programs. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import { addressOf } from '../../common/port/network.ts';
import { shellWord } from '../terminal/shell-word.ts';
import type { LocalCluster } from './local-cluster.ts';

/** Time after which a failed broker of a cluster starts again. A user can see that the others go on, and that it catches up. */
export const restartMs = 15_000;

const bootstrapOf = ({ brokers }: LocalCluster): string =>
  brokers.map(({ plan }) => addressOf(plan.client)).join();

/** One URL, because not every client takes a list. Each broker serves the whole registry. */
const registryUrlOf = ({ brokers }: LocalCluster): string | undefined => brokers[0]!.plan.registryUrl;

export function addressesOf(cluster: LocalCluster): object {
  const { brokers, security, folder } = cluster;
  return {
    bootstrapServers: bootstrapOf(cluster),
    securityProtocol: security?.protocol ?? 'PLAINTEXT',
    caFile: security?.caFile,
    commandConfig: security?.commandConfig,
    consoleUrl: cluster.console?.url,
    schemaRegistryUrl: registryUrlOf(cluster),
    dataDir: resolve(folder),
    brokers: brokers.map(({ plan, pid, logFile }) => ({
      id: plan.id,
      address: addressOf(plan.client),
      admin: addressOf(plan.admin),
      schemaRegistryUrl: plan.registryUrl,
      pid,
      logFile: logFile && resolve(logFile),
    })),
  };
}

/** The way to run this command in another terminal: in a clone, in a project that has installed it, or from the path. */
function commandName(): string {
  if (dirname(dirname(process.argv[1]!)) === process.cwd() && existsSync('bin/caudal')) return 'bin/caudal';
  return process.env['npm_command'] !== undefined || existsSync('node_modules/.bin/caudal')
    ? 'npx caudal'
    : 'caudal';
}

function brokerText(cluster: LocalCluster, caudal: string, login: string): string {
  const { readyLine, plan } = cluster.brokers[0]!;
  const connection = `--bootstrap-server ${bootstrapOf(cluster)}${login}`;
  return `${readyLine}
Try, in another terminal:
  echo hello | ${caudal} produce greetings ${connection}
  ${caudal} consume greetings --from start --exit ${connection}
  curl -s http://${addressOf(plan.admin)}/metrics
`;
}

function clusterText(cluster: LocalCluster, caudal: string, login: string): string {
  const { brokers } = cluster;
  return `
${brokers.length} brokers run. In another terminal, connect to all of them, and create a topic with three replicas:

  export CAUDAL_BOOTSTRAP_SERVERS=${bootstrapOf(cluster)}
  ${caudal} topic create orders --partitions 3 --replication-factor 3${login}
  seq 1 1000 | ${caudal} produce orders${login}
  ${caudal} consume orders --from start --exit${login} | wc -l

Kill a broker. The others go on, and it comes back after ${restartMs / 1000} seconds:

${brokers.map(({ plan, pid }) => `  kill -9 ${pid}   # broker ${plan.id}`).join('\n')}
  ${caudal} cluster status${login}
  seq 1001 2000 | ${caudal} produce orders${login}

Output of the brokers: ${brokers.map(({ logFile }) => logFile).join(', ')}
Ctrl-C stops them.
`;
}

export function instructions(cluster: LocalCluster, isTemporary: boolean): string {
  const { brokers, security } = cluster;
  const login = security === undefined ? '' : ` --command-config ${shellWord(security.commandConfig)}`;
  const commands = (brokers.length === 1 ? brokerText : clusterText)(cluster, commandName(), login);
  const registryUrl = registryUrlOf(cluster);
  return [
    commands,
    registryUrl === undefined ? '' : `The schema registry is at ${registryUrl}\n`,
    cluster.console === undefined ? '' : `The console is at ${cluster.console.url}\n`,
    isTemporary ? 'The data is deleted at the end. To keep it, use --data-dir.\n' : '',
  ].join('');
}
