/** Runs a command line with the official tool of Apache Kafka and with its translation, on the same broker. */
import assert from 'node:assert/strict';

import { type CaudalOptions, type CaudalPeer, startCaudal } from '../../../support/caudal.ts';
import { OfficialTools, type ToolName, type ToolOutput } from '../../../support/programs/official-tools.ts';
import { caudalFor } from '../../../support/package/caudal-command.ts';

export interface ComparisonOptions {
  readonly input?: string;
  /** Must match stderr of both. */
  readonly stderr?: RegExp;
  /** Removes what may differ from stdout. */
  readonly tidy?: (stdout: string) => string;
}

/** Splits at spaces, except in single quotes. */
const wordsOf = (line: string): string[] =>
  (line.match(/(?:'[^']*'|\S)+/g) ?? []).map((word) => word.replaceAll("'", ''));

/**
 * In a line, BROKER is the address of the broker. SIDE is `java` for the official tool and `node` for the translation, so that each
 * changes its own topics and groups.
 */
export class Comparison {
  readonly broker: CaudalPeer;
  readonly #tools: OfficialTools;

  private constructor(broker: CaudalPeer, tools: OfficialTools) {
    this.broker = broker;
    this.#tools = tools;
  }

  static async start(options?: CaudalOptions): Promise<Comparison> {
    return new Comparison(
      ...(await Promise.all([
        startCaudal({
          ...options,
          settings: { 'group.initial.rebalance.delay.ms': '0', ...options?.settings },
        }),
        OfficialTools.start(),
      ])),
    );
  }

  words(line: string, side = 'node'): string[] {
    return wordsOf(line.replaceAll('BROKER', this.broker.bootstrap).replaceAll('SIDE', side));
  }

  official(line: string, input?: string): Promise<ToolOutput> {
    const [name = '', ...args] = this.words(line, 'java');
    return this.#tools.run(name.replaceAll(/^kafka-|\.sh$/g, '') as ToolName, args, input);
  }

  async ours(line: string, input = ''): Promise<ToolOutput> {
    const { code, stdout, stderr } = await caudalFor('')(['kafka-tool', ...this.words(line)], { input });
    return { exit: code ?? -1, stdout, stderr };
  }

  /** Asserts that both have the exit code `exit` and the same stdout. Returns it. */
  async same(exit: number, line: string, options: ComparisonOptions = {}): Promise<string> {
    const { input, stderr = /^/, tidy = (text) => text } = options;
    const [official, ours] = await Promise.all([this.official(line, input), this.ours(line, input)]);
    const [expected, actual] = [official, ours].map((output) => ({
      exit: output.exit,
      stdout: tidy(
        line.includes('SIDE') ? output.stdout.replaceAll(/\b(java|node)(?=-)/g, 'SIDE') : output.stdout,
      ),
    }));
    const context = `${line}\nofficial: ${official.stderr.slice(0, 500)}\nours: ${ours.stderr}`;
    assert.deepEqual({ ...actual, context }, { ...expected, context });
    assert.equal(ours.exit, exit, context);
    for (const output of [official, ours]) assert.match(output.stderr, stderr, context);
    return actual!.stdout;
  }

  async close(): Promise<void> {
    await Promise.all([this.#tools.close(), this.broker.remove()]);
  }
}
