/** `caudal transaction list` */
import type { Cluster } from '../../client/cluster.ts';
import { listTransactions, type TransactionListing } from '../../client/admin/transactions.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';

export interface TransactionListOptions {
  readonly state?: readonly string[];
  readonly openFor?: number;
  readonly output: OutputForm;
}

export async function listCommand(cluster: Cluster, options: TransactionListOptions): Promise<void> {
  const { state: states = [], openFor: durationMs = -1 } = options;
  const found = await listTransactions(cluster, { states, durationMs });
  const header = ['TRANSACTIONAL-ID', 'PRODUCER-ID', 'STATE'];
  const rowOf = ({ transactionalId, producerId, state }: TransactionListing): [string, number, string] => [
    transactionalId,
    producerId,
    state,
  ];
  const text = await render(options.output, {
    value: found,
    names: () => found.map(({ transactionalId }) => transactionalId),
    text: () => table(header, found.map(rowOf)),
    wide: () =>
      table(
        [...header, 'COORDINATOR'],
        found.map((one) => [...rowOf(one), one.coordinator]),
      ),
  });
  process.stdout.write(text);
}
