/**
 * Runs the steps of one section of the runbook. A case names each step by its text on the page, and fails if the page lacks that text. It
 * also fails if the section has a step that it has not used.
 */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, test, type TestContext } from 'node:test';
import type { CaudalPeer } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, run } from '../../support/process.ts';
import { untilPasses } from '../../support/until.ts';
import { imagePath } from './image-programs.ts';
import { stepsBySection } from '../../support/runbook-page.ts';

/** The values of the words in capitals. */
type Words = Readonly<Record<string, string | number>>;

export interface StepResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const path = await imagePath();
after(() => removeFolder(path));

/** Makes a broker run with the programs of the image. */
export const inImage = (variables: readonly string[] = [], folder: string = path): string[] => [
  'env',
  `PATH=${folder}`,
  'AWS_EC2_METADATA_DISABLED=true',
  ...variables,
  'caudal',
];

/** Repeats assertions until they hold. The pause is long, because most checks start a command. */
export const eventually = (check: () => Promise<unknown>): Promise<void> =>
  untilPasses(check, { pauseMs: 300 });

export const logOf = ({ logFile }: CaudalPeer): Promise<string> => readFile(logFile, 'utf8');

/** Runs a line as in the container of this broker. */
export async function shell(broker: CaudalPeer, line: string): Promise<StepResult> {
  const variables = [
    `PATH=${path}`,
    `HOME=${path}`,
    'AWS_EC2_METADATA_DISABLED=true',
    `CAUDAL_BOOTSTRAP_SERVERS=${broker.bootstrap}`,
    `CAUDAL_ADMIN_LISTENER=${broker.admin}`,
  ];
  const { code, stdout, stderr } = await run('env', ['-i', ...variables, 'bash', '-c', line], {
    cwd: path,
    timeoutMs: patienceMs,
  });
  return { code, stdout: stdout.toString(), stderr };
}

/** Returns the output of a line that must succeed. */
export async function succeed(broker: CaudalPeer, line: string): Promise<string> {
  const { code, stdout, stderr } = await shell(broker, line);
  assert.equal(code, 0, `${line}\n${stdout}${stderr}`);
  return stdout;
}

export class RunbookSection {
  readonly #title: string;
  readonly #steps: ReadonlySet<string>;
  readonly #used = new Set<string>();

  constructor(title: string) {
    const steps = stepsBySection().get(title);
    assert.ok(steps !== undefined, `the runbook has no section "${title}"`);
    this.#title = title;
    this.#steps = steps;
  }

  #use(step: string): void {
    assert.ok(this.#steps.has(step), `the section "${this.#title}" does not have: ${step}`);
    this.#used.add(step);
  }

  /** Returns the command line of a step. `DATA` is the folder of the broker. */
  line(broker: CaudalPeer, step: string, words: Words = {}): string {
    this.#use(step);
    const values: Words = { DATA: broker.dataFolder, ...words };
    return step.replaceAll(/\b[A-Z]+\b/g, (word) =>
      String(values[word] ?? assert.fail(`${word} has no value`)),
    );
  }

  /** Runs a step that must succeed, and returns its output. */
  run(broker: CaudalPeer, step: string, words?: Words): Promise<string> {
    return succeed(broker, this.line(broker, step, words));
  }

  /** Runs a step that must have the exit code 1, and returns all its output. */
  async fail(broker: CaudalPeer, step: string, words?: Words): Promise<string> {
    const { code, stdout, stderr } = await shell(broker, this.line(broker, step, words));
    assert.equal(code, 1, `${step}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Asserts that `output` has a message of the page. In it, `…`, a single capital and a number stand for any text. */
  sees(output: string, message: string): void {
    this.#use(message);
    const parts = message
      .split(/…|\b[A-Z\d]\b/)
      .map((part) => part.replaceAll(/[.*+?()[\]{}|\\^$]/g, '\\$&'));
    assert.match(output, new RegExp(parts.join('.*')));
  }

  assertAllUsed(): void {
    const unused = [...this.#steps].filter((step) => !this.#used.has(step));
    assert.deepEqual(unused, [], `no case has used these steps of "${this.#title}"`);
  }
}

/** Registers the case of a section. */
export function scenario(
  title: string,
  work: (page: RunbookSection, context: TestContext) => Promise<void>,
  skip: string | false = false,
): void {
  test(title, { skip, timeout: 4 * patienceMs }, async (context) => {
    const page = new RunbookSection(title);
    await work(page, context);
    page.assertAllUsed();
  });
}
