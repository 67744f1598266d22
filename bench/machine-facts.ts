/** Facts about the machine and the code, stored with the results. */
import { readFile } from 'node:fs/promises';
import { cpus, release, totalmem } from 'node:os';
import { kafkaVersion } from '../test/support/programs/java.ts';
import { mustRun, run } from '../test/support/process.ts';
import { root } from '../test/support/repository.ts';

export async function machineFacts(): Promise<readonly string[]> {
  const java = await run('java', ['-version']).catch(() => undefined);
  const system = /^PRETTY_NAME="(.*)"$/m.exec(await readFile('/etc/os-release', 'utf8').catch(() => ''))?.[1];
  return [
    `${cpus().length} cores, ${processorName()}, ${(totalmem() / 2 ** 30).toFixed(0)} GiB`,
    `${system ?? 'Linux'}, kernel ${release()}`,
    `Node ${process.versions.node}; ${java?.stderr.split('\n')[0] ?? 'no Java'}; Apache Kafka ${kafkaVersion}, heap 1 GB`,
  ];
}

/** The last commit that changed the measured program. A change of a page or of the benchmark does not count. */
export async function productCommit(): Promise<string> {
  const paths = ['bin', 'broker', 'cli', 'client', 'common', 'package-lock.json', 'scripts/build.ts'];
  const log = await mustRun('git', ['-C', root, 'log', '-1', '--format=%H', '--', ...paths]);
  return log.stdout.toString().slice(0, 9);
}

export function processorName(): string {
  return cpus()[0]?.model.trim() ?? 'an unknown processor';
}
