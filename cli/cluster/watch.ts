/** `caudal cluster watch`: prints the status every second, until Ctrl-C. It goes on while brokers do not respond. */
import type { Cluster } from '../../client/cluster.ts';
import { type ClusterStatus, clusterStatus } from '../../client/admin/cluster-status.ts';
import { backupProgress } from '../../client/admin/restore-points.ts';
import { KafkaClientError } from '../../client/errors.ts';
import { mirrorsToMention } from '../mirror/mentions.ts';
import { explain, printMessage } from '../terminal/failure.ts';
import { interruption } from '../terminal/interruption.ts';
import type { OutputForm } from '../terminal/render.ts';
import { type AdminChoice, withStartProgress } from './starting-broker.ts';
import { balanceBeside, renderStatus, runningIds } from './status.ts';

const intervalMs = 1_000;
const clearScreen = '\u001b[H\u001b[J';

export async function watchCommand(
  cluster: Cluster,
  options: AdminChoice & { readonly output: OutputForm },
): Promise<void> {
  const stop = interruption();
  const { signal } = stop;
  const ended = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
  let status: ClusterStatus | undefined;
  while (!signal.aborted) {
    const text = await nextText();
    if (signal.aborted) break;
    process.stdout.write(process.stdout.isTTY ? `${clearScreen}${text}` : text);
    const pause = Promise.withResolvers<void>();
    const timer = cluster.ports.timers.after(intervalMs, pause.resolve);
    await Promise.race([pause.promise, ended]);
    timer.cancel();
  }
  stop.release();

  async function nextText(): Promise<string> {
    try {
      status = await clusterStatus(cluster, status);
      const mirrors = await mirrorsToMention(cluster);
      return await renderStatus(options.output, status, mirrors, {
        balance: await balanceBeside(cluster, status),
        backups: await backupProgress(cluster, runningIds(status)),
      });
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      printMessage(explain(await withStartProgress(error, options)) ?? error.message);
      return '';
    }
  }
}
