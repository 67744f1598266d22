/** `caudal transaction abort`: fences the producer, so that its open transaction is aborted. */
import { printable } from '../../common/base/printable.ts';
import type { Cluster } from '../../client/cluster.ts';
import { describeTransaction, fenceProducer } from '../../client/admin/transactions.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';

export interface AbortOptions {
  readonly yes: boolean;
  readonly output: OutputForm;
}

export async function abortCommand(cluster: Cluster, name: string, options: AbortOptions): Promise<void> {
  const { state, timeoutMs } = await describeTransaction(cluster, name);
  if (state !== 'Ongoing')
    throw new CommandError(
      `${printable(name)} has no transaction that can be aborted: its state is ${state}`,
    );
  if (
    !options.yes &&
    !(await confirmed(`Abort the transaction of ${printable(name)}, and fence its producer?`))
  )
    throw new CommandError('nothing was aborted');
  await fenceProducer(cluster, name, timeoutMs);
  const text = `Aborted the transaction of ${printable(name)}.`;
  await report(options.output, [{ name, text, value: { aborted: true } }], []);
}
