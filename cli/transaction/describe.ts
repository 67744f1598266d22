/** `caudal transaction describe`: the producer, the timeout and the partitions of open transactions. */
import { printable } from '../../common/base/printable.ts';
import type { Cluster } from '../../client/cluster.ts';
import { describeTransaction, type TransactionDescription } from '../../client/admin/transactions.ts';
import { type OutputForm, render } from '../terminal/render.ts';

export async function describeCommand(
  cluster: Cluster,
  names: readonly string[],
  options: { readonly output: OutputForm },
): Promise<void> {
  const found: TransactionDescription[] = [];
  for (const name of new Set(names)) found.push(await describeTransaction(cluster, name));
  const text = await render(options.output, {
    value: found.map((one) => ({ ...one, startMs: one.startMs ?? null })),
    names: () => found.map(({ transactionalId }) => transactionalId),
    text: () => found.map(textOf).join('\n'),
  });
  process.stdout.write(text);
}

function textOf(one: TransactionDescription): string {
  const partitions = one.topics.flatMap(({ topic, partitions: ids }) => ids.map((id) => `${topic}-${id}`));
  const lines = [
    ['TRANSACTIONAL-ID', printable(one.transactionalId)],
    ['COORDINATOR', one.coordinator],
    ['PRODUCER-ID', one.producerId],
    ['PRODUCER-EPOCH', one.producerEpoch],
    ['STATE', one.state],
    ['TIMEOUT-MS', one.timeoutMs],
    ['LAST-START', one.startMs === undefined ? '-' : new Date(one.startMs).toISOString()],
    ['PARTITIONS', partitions.length === 0 ? '-' : partitions.join(', ')],
  ];
  return lines.map(([title, value]) => `${String(title).padEnd(16)}  ${value}\n`).join('');
}
