/**
 * Golden vectors: one gzip file of JSON lines per API or record in vectors/, written by Kafka's Java classes. java/Golden.java
 * describes the lines. `node test/clients/golden/vectors.ts [SEED]` generates the files.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { compileJava, smallJvm } from '../../support/programs/java.ts';
import { mustRun, removeFolder } from '../../support/process.ts';
import type { JsonObject } from './compare.ts';

const here = dirname(fileURLToPath(import.meta.url));
const folder = join(here, 'vectors');
const defaultSeed = '44';

export interface Vector {
  /** Name of the message. */
  readonly n: string;
  /** Version. */
  readonly v: number;
  /** Encoded bytes in base64. */
  readonly b: string;
  /** Decoded fields, from Kafka's JSON converter. */
  readonly j: JsonObject;
}

/** Returns the lines of a file of vectors. */
export function vectorLines(file: string): JsonObject[] {
  const text = gunzipSync(readFileSync(join(folder, `${file}.jsonl.gz`))).toString('utf8');
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as JsonObject);
}

/** Returns the names of all files of vectors, without extension. */
export function vectorFiles(): string[] {
  return readdirSync(folder).map((name) => name.replace('.jsonl.gz', ''));
}

/** Returns the class path of the Java program. Compiles it if necessary. */
export async function goldenClassPath(): Promise<string> {
  const java = join(here, 'java');
  const sources = readdirSync(java).filter((name) => name.endsWith('.java'));
  return compileJava(
    'golden',
    sources.sort().map((name) => join(java, name)),
  );
}

export function goldenCommand(classPath: string, ...args: readonly string[]): string[] {
  return [...smallJvm(512), '-cp', classPath, 'Golden', ...args];
}

if (import.meta.main) {
  const classPath = await goldenClassPath();
  await removeFolder(folder);
  await mustRun('java', goldenCommand(classPath, 'write', folder, process.argv[2] ?? defaultSeed), {
    timeoutMs: 120_000,
  });
}
