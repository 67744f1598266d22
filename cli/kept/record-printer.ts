/** Prints exported records, for `caudal kept export` and `caudal restore export`. It counts those that it leaves out. */
import { type KeptOutcome, keptOutcomes } from '../../common/protocol/kept/kept-outcome.ts';
import type { PlacedRecord, RecordFormat } from '../consume/record-format.ts';
import { printMessage } from '../terminal/failure.ts';
import { Output } from '../terminal/output.ts';

export interface OutcomeOptions {
  readonly includeUndecided: boolean;
  readonly readUncommitted: boolean;
}

export interface PrintOptions extends OutcomeOptions {
  readonly format: RecordFormat;
  /** Prints control characters also to a terminal. */
  readonly raw: boolean;
}

export function chosenOutcomes({
  includeUndecided,
  readUncommitted,
}: OutcomeOptions): readonly KeptOutcome[] {
  if (readUncommitted) return keptOutcomes;
  return includeUndecided ? ['committed', 'undecided'] : ['committed'];
}

/** `records` counts all records. `verb` is what the command does with a record, such as `prints`. */
export function leftOutLines(
  records: Readonly<Record<KeptOutcome, number>>,
  options: OutcomeOptions,
  verb: string,
): string[] {
  if (options.readUncommitted) return [];
  const undecided = options.includeUndecided ? 0 : records.undecided;
  const count = records.aborted + undecided;
  return [
    count > 0 &&
      `${count} records of aborted or open transactions are left out; --read-uncommitted ${verb} them`,
    undecided > 0 &&
      `${undecided} of them may have been committed, because their log ended before the marker; --include-undecided ${verb} those`,
  ].filter((line) => line !== false);
}

export class RecordPrinter {
  readonly #options: PrintOptions;
  readonly #outcomes: readonly KeptOutcome[];
  readonly #output = new Output(process.stdout);
  readonly #records = { committed: 0, aborted: 0, undecided: 0 };

  constructor(options: PrintOptions) {
    this.#options = options;
    this.#outcomes = chosenOutcomes(options);
  }

  async print(placed: PlacedRecord, outcome: KeptOutcome): Promise<void> {
    this.#records[outcome]++;
    if (!this.#outcomes.includes(outcome)) return;
    const escapes = process.stdout.isTTY && !this.#options.raw;
    for (const text of this.#options.format({ ...placed, escapes })) await this.#output.write(text);
  }

  async end(): Promise<void> {
    await this.#output.flush();
    for (const line of leftOutLines(this.#records, this.#options, 'prints')) printMessage(line);
  }
}
