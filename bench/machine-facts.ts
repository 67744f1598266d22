/** Facts about the machine, stored with the results. */
import { readFile } from 'node:fs/promises';
import { cpus, release, totalmem } from 'node:os';
import { kafkaVersion } from '../test/support/programs/java.ts';
import { run } from '../test/support/process.ts';

export async function machineFacts(): Promise<readonly string[]> {
  const java = await run('java', ['-version']).catch(() => undefined);
  const system = /^PRETTY_NAME="(.*)"$/m.exec(await readFile('/etc/os-release', 'utf8').catch(() => ''))?.[1];
  return [
    `${cpus().length} cores, ${processorName()}, ${(totalmem() / 2 ** 30).toFixed(0)} GiB`,
    `${system ?? 'Linux'}, kernel ${release()}`,
    `Node ${process.versions.node}; ${java?.stderr.split('\n')[0] ?? 'no Java'}; Apache Kafka ${kafkaVersion}, heap 1 GB`,
  ];
}

export function processorName(): string {
  return cpus()[0]?.model.trim() ?? 'an unknown processor';
}
