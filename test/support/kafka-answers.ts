/**
 * A file with the recorded answers of Apache Kafka, for a test that compares the broker of this run (peer.ts) with them. So Kafka need not
 * run beside Caudal. A long test of the same name runs the test on Kafka, which confirms the file. This writes the file anew:
 *
 *   CAUDAL_WRITE_TABLE=1 node --test NAME.long.test.ts
 *
 * A question starts at the margin, and the lines of its answer start with `|`. Invariant: only answers of Apache Kafka are written.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { peerName } from './peer.ts';
import { until, untilPasses } from './until.ts';

type Ask = () => Promise<string> | string;

const askAgainMs = 150;
/** An answer that may change is recorded when Kafka gives it again after this time. */
const settledAfterMs = 1_000;

export class KafkaAnswers {
  readonly #file: URL;
  readonly #isWriting = process.env['CAUDAL_WRITE_TABLE'] === '1' && peerName() === 'kafka';
  readonly #answers: Map<string, string>;
  readonly #timesAsked = new Map<string, number>();

  constructor(file: URL) {
    this.#file = file;
    this.#answers = this.#isWriting ? new Map() : parse(readFileSync(file, 'utf8'));
  }

  /** Returns the recorded answer. `ask` runs only while the file is written. A question that is repeated has an answer for each time. */
  async recorded(question: string, ask: Ask): Promise<string> {
    const time = (this.#timesAsked.get(question) ?? 0) + 1;
    this.#timesAsked.set(question, time);
    const key = time === 1 ? question : `${question} (${time})`;
    if (this.#isWriting) {
      this.#answers.set(key, await ask());
      writeFileSync(this.#file, print(this.#answers));
    }
    return this.#answers.get(key) ?? assert.fail(`${this.#file.pathname} has no answer to: ${key}`);
  }

  /** Asks once. The answer must be that of Kafka. */
  async assertSame(question: string, ask: Ask): Promise<void> {
    const actual = await ask();
    assertAnswer(question, actual, await this.recorded(question, () => actual));
  }

  /** Asks until the answer is that of Kafka. For a question that changes nothing, while an earlier change may still be on its way. */
  async untilSame(question: string, ask: Ask): Promise<void> {
    const expected = await this.recorded(question, () => settled(question, ask));
    await untilPasses(async () => assertAnswer(question, await ask(), expected), { pauseMs: askAgainMs });
  }
}

/** With the question in the values, the message of a failure has both the question and the difference. */
function assertAnswer(question: string, actual: string, expected: string): void {
  assert.equal(`${question}\n${actual}`, `${question}\n${expected}`);
}

async function settled(question: string, ask: Ask): Promise<string> {
  const answers: string[] = [];
  const isRepeated = async (): Promise<boolean> => {
    answers.unshift(await ask());
    return answers[0] === answers[1];
  };
  await until(`Kafka repeats its answer to: ${question}`, isRepeated, { pauseMs: settledAfterMs });
  return answers[0]!;
}

function print(answers: ReadonlyMap<string, string>): string {
  return Array.from(
    answers,
    ([question, answer]) => `${question}\n|${answer.replaceAll('\n', '\n|')}\n`,
  ).join('');
}

function parse(text: string): Map<string, string> {
  const entries = text.slice(0, -1).split(/\n(?!\|)/);
  return new Map(
    entries.map((entry) => {
      const [question, ...lines] = entry.split('\n|');
      return [question!, lines.join('\n')];
    }),
  );
}
