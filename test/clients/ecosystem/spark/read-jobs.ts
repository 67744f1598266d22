/** Installs Apache Spark, and controls the queries of ReadJobs.java. All queries share one JVM, which takes long to start. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { classPathOf, compileJava, mavenJars } from '../../../support/programs/java.ts';
import { Jvm, propertiesText } from '../jvm.ts';

/** Spark's own launcher opens these packages too. It refuses to start with a heap below 450 MiB. */
const jvmFlags = [
  '-Xmx1g',
  ...['java.lang', 'java.lang.invoke', 'java.nio', 'java.util', 'sun.nio.ch', 'sun.util.calendar'].map(
    (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
  ),
];

export class ReadJobs {
  readonly #jvm: Jvm;
  readonly #folder: string;

  private constructor(jvm: Jvm, folder: string) {
    this.#jvm = jvm;
    this.#folder = folder;
  }

  static async start(bootstrap: string, folder: string): Promise<ReadJobs> {
    const jars = await mavenJars('spark', join(import.meta.dirname, 'pom.xml'));
    const classPath = await compileJava(
      'spark',
      [join(import.meta.dirname, 'ReadJobs.java')],
      classPathOf(jars),
    );
    const flags = [...jvmFlags, `-Djava.io.tmpdir=${folder}`];
    const logFile = join(folder, 'log');
    const program = { mainClass: 'ReadJobs', args: [bootstrap, folder], logFile, classPath, flags };
    return new ReadJobs(await Jvm.start({ ...program, env: { SPARK_LOCAL_IP: '127.0.0.1' } }), folder);
  }

  kill(): Promise<void> {
    return this.#jvm.kill();
  }

  /** Starts a query, or restarts it from its checkpoint. */
  async run(name: string, options: Readonly<Record<string, string>>): Promise<void> {
    const file = join(this.#folder, `${name}.options`);
    await writeFile(`${file}.new`, propertiesText(options));
    await rename(`${file}.new`, file);
    await this.#jvm.until(
      () => Promise.resolve(existsSync(file)),
      (exists) => !exists,
    );
  }

  /** Asserts that the query has got exactly these values, in any order, and has not failed. */
  async assertReads(name: string, expected: readonly string[]): Promise<void> {
    const { values, error } = await this.#jvm.untilRecords(
      () => this.stateOf(name),
      (state) => state.error !== '' || expected.every((value) => state.values.includes(value)),
    );
    assert.deepEqual({ values: values.toSorted(), error }, { values: expected.toSorted(), error: '' });
  }

  /** Waits until the query has failed. */
  async errorOf(name: string): Promise<string> {
    const ask = (): Promise<string> => this.#text(`${name}.error`);
    return this.#jvm.until(ask, (error) => error !== '');
  }

  async stateOf(name: string): Promise<{ readonly values: string[]; readonly error: string }> {
    const values = (await this.#text(`${name}.values`)).split('\n').slice(0, -1);
    return { values, error: await this.#text(`${name}.error`) };
  }

  async #text(name: string): Promise<string> {
    const file = join(this.#folder, name);
    return existsSync(file) ? readFile(file, 'utf8') : '';
  }
}
