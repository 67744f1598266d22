/** The steps of docs/start/tutorial.md: each block of commands, with the output that the page shows for it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { root } from '../../../support/repository.ts';
import { patienceMs } from '../../../support/patience.ts';

export const tutorial: string = readFileSync(join(root, 'docs/start/tutorial.md'), 'utf8');
const kubernetesStart = tutorial.search(/^## .*Kubernetes$/m);
export const localPart: string = tutorial.slice(0, kubernetesStart);
export const kubernetesPart: string = tutorial.slice(kubernetesStart);

const pollMs = 500;

/** The count in a line of the consumer. It is never 0, so a consumer that reads nothing does not match. */
export const readCount: RegExp = /\d+(?= payments read)/g;

export interface Step {
  readonly commands: string;
  /** The block of output right after the commands; empty if the page shows none. */
  readonly shown: string;
}

/** Hands out the steps of a part of the page in their order, so that a test can leave none out. */
export class Steps {
  readonly #left: Step[];

  constructor(part: string) {
    const blocks = part.matchAll(/^```sh\n([^`]*)```\n(?:\n```text\n([^`]*)```)?/gm);
    this.#left = Array.from(blocks, ([, commands = '', shown = '']) => ({
      commands: commands.trim(),
      shown,
    }));
    const all = part.match(/^```(?:sh|text)$/gm) ?? [];
    const outputs = this.#left.filter(({ shown }) => shown !== '');
    assert.equal(this.#left.length + outputs.length, all.length, 'each block of output follows its commands');
  }

  /** Returns the next step. Its commands must contain `words`. */
  next(words: string): Step {
    const step = this.#left.shift();
    assert.ok(
      step !== undefined && step.commands.includes(words),
      `expected "${words}" in ${step?.commands}`,
    );
    return step;
  }

  assertAllTaken(): void {
    assert.deepEqual(this.#left, []);
  }
}

const squeezed = (line: string): string => line.trim().replaceAll(/\s+/g, ' ');

/**
 * True if the output has the lines that the page shows, in their order. The widths of columns may differ. `varying` finds the parts of
 * the shown lines that differ from run to run. Each of them stands for any word except `0`.
 */
export function isShown(output: string, { shown }: Step, varying?: RegExp): boolean {
  const lines = output.split('\n').map(squeezed);
  const expected = shown
    .split('\n')
    .map(squeezed)
    .filter((line) => line !== '' && line !== '...');
  let position = -1;
  for (const line of expected) {
    const fixedParts = varying === undefined ? [line] : line.split(varying);
    const source = fixedParts.map((part) => part.replaceAll(/[^\w ]/g, '\\$&')).join('(?!0(?: |$))\\S+');
    const pattern = new RegExp(`^${source}$`);
    const after = position;
    position = lines.findIndex((found, index) => index > after && pattern.test(found));
    if (position < 0) return false;
  }
  return true;
}

export function assertShown(output: string, step: Step, varying?: RegExp): void {
  const message = `${step.commands}\nprinted:\n${output}\nbut the page shows:\n${step.shown}`;
  assert.ok(isShown(output, step, varying), message);
}

/** Repeats `look` until its output is that of the page, as a reader does who is told to wait. Returns that output. */
export async function untilShown(
  look: () => string | Promise<string>,
  step: Step,
  varying?: RegExp,
): Promise<string> {
  const deadline = performance.now() + patienceMs;
  let output = await look();
  while (!isShown(output, step, varying) && performance.now() < deadline) {
    await sleep(pollMs);
    output = await look();
  }
  assertShown(output, step, varying);
  return output;
}

/** The last count in the log of the producer or the consumer; 0 before the first one. */
export function lastCount(log: string): number {
  return Number([...log.matchAll(/^(\d+) payments/gm)].at(-1)?.[1] ?? 0);
}
