/** Golden vectors of the versions that Kafka 4 does not have, written by the classes of Kafka 3.9.1. `make golden` runs this file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { allApis } from '../../../common/protocol/generated/all.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { compileJava, smallJvm } from '../../support/programs/java.ts';
import { oldKafkaClassPath } from '../../support/programs/old-kafka.ts';
import type { Vector } from './vectors.ts';

const here = import.meta.dirname;
const file = join(here, 'old', 'vectors.jsonl.gz');

export function oldVectors(): Vector[] {
  const lines = gunzipSync(readFileSync(file)).toString('utf8').trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as Vector);
}

/** Kafka 3.9 has the classes of records in another package. It cannot list tagged fields, and no old version has any. */
const forKafka3 = (source: string): string =>
  source
    .replace('.record.internal.', '.record.')
    .replace(
      '((TaggedFields) field.def.type).fields()',
      'Map.<Integer, org.apache.kafka.common.protocol.types.Field>of()',
    );

async function compile(): Promise<string> {
  const folder = await temporaryFolder('old-golden');
  try {
    const shared = ['Messages.java', 'RandomMessage.java'].map((name) => {
      const source = readFileSync(join(here, 'java', name), 'utf8');
      writeFileSync(join(folder, name), forKafka3(source));
      return join(folder, name);
    });
    const sources = [join(here, 'old', 'OldGolden.java'), ...shared];
    return await compileJava('old-golden', sources, await oldKafkaClassPath('3.9.1'));
  } finally {
    await removeFolder(folder);
  }
}

if (import.meta.main) {
  const messages = allApis
    .filter(({ oldestVersion }) => oldestVersion !== undefined)
    .flatMap(({ name, minVersion }) => [`${name}Request:${minVersion}`, `${name}Response:${minVersion}`]);
  const command = [...smallJvm(), '-cp', await compile(), 'OldGolden', ...messages];
  const { stdout } = await mustRun('java', command, { timeoutMs: 120_000 });
  writeFileSync(file, gzipSync(stdout));
}
