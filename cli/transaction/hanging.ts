/** `caudal transaction find-hanging` and `abort-hanging`: transactions that are open in a partition, and that no coordinator will end. */
import {
  abortHangingTransaction,
  type OpenTransaction,
  surveyTransactions,
} from '../../client/admin/repair/hanging-transactions.ts';
import type { Cluster } from '../../client/cluster.ts';
import { canAsk, confirmed } from '../terminal/confirm.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { shellWord } from '../terminal/shell-word.ts';
import { table } from '../terminal/table.ts';

export interface FindHangingOptions {
  readonly topic?: string;
  readonly output: OutputForm;
}

export interface AbortHangingOptions {
  readonly partition: number;
  readonly startOffset: number;
  readonly yes: boolean;
  readonly output: OutputForm;
}

/** A producer chooses its timestamps, so they may be no valid time. */
const timeText = (ms: number): string => (ms < 0 ? undefined : new Date(ms).toJSON()) ?? '-';

export async function findHangingCommand(cluster: Cluster, options: FindHangingOptions): Promise<void> {
  const { hanging, unchecked } = await surveyTransactions(cluster, options.topic);
  if (unchecked.length > 0)
    printMessage(
      `partitions that are damaged or have no leader were not checked: ${unchecked[0]} (${unchecked.length} in all)`,
    );
  const header = ['TOPIC', 'PARTITION', 'START-OFFSET', 'PRODUCER-ID', 'LAST-RECORD'];
  const rows = hanging.map((one) => [
    one.topic,
    one.partition,
    one.startOffset,
    one.producerId,
    timeText(one.lastTimestampMs),
  ]);
  const text = await render(options.output, {
    value: hanging,
    names: () => hanging.map(({ topic, partition }) => `${topic}-${partition}`),
    text: () => (hanging.length === 0 ? 'No transaction hangs.\n' : table(header, rows)),
  });
  process.stdout.write(text);
}

async function hangingAt(
  cluster: Cluster,
  topic: string,
  { partition, startOffset }: AbortHangingOptions,
): Promise<OpenTransaction> {
  const { hanging, coordinated } = await surveyTransactions(cluster, topic);
  const isNamed = (one: OpenTransaction): boolean =>
    one.partition === partition && one.startOffset === startOffset;
  const found = hanging.find(isNamed);
  if (found !== undefined) return found;
  const id = coordinated.find(isNamed)?.transactionalId;
  throw new CommandError(
    id === undefined
      ? `no hanging transaction begins at offset ${startOffset} of ${topic}-${partition}; see \`caudal transaction find-hanging\``
      : `this transaction does not hang, because its coordinator knows it; \`caudal transaction abort ${shellWord(id)}\` aborts it in all its partitions`,
  );
}

export async function abortHangingCommand(
  cluster: Cluster,
  topic: string,
  options: AbortHangingOptions,
): Promise<void> {
  const hanging = await hangingAt(cluster, topic, options);
  const { partition, startOffset, producerId } = hanging;
  const name = `${topic}-${partition}`;
  const subject = `the transaction that begins at offset ${startOffset} of ${name}`;
  const question = `Abort ${subject}? Its records in this partition never become visible.`;
  if (!options.yes && !(await confirmed(question))) throw new CommandError('nothing was aborted');
  // The request names no offset, and the producer may have another transaction by now.
  if (!options.yes && canAsk()) await hangingAt(cluster, topic, options);
  await abortHangingTransaction(cluster, hanging);
  const value = { aborted: true, topic, partition, startOffset, producerId };
  await report(options.output, [{ name, text: `Aborted ${subject}.`, value }], []);
}
