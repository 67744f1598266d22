/** `caudal kept export`. A place that cannot be read does not stop it: the command prints all other records, and then fails. */
import type { Cluster } from '../../client/cluster.ts';
import { otherReasonsOf } from '../../client/kept/kept-choice.ts';
import { exportKept } from '../../client/kept/kept-export.ts';
import { printMessage } from '../terminal/failure.ts';
import { type PrintOptions, RecordPrinter } from './record-printer.ts';
import { failIfIncomplete, type KeptFilter, keptReader, requireOneTopic, selectKept } from './selection.ts';

export interface KeptExportOptions extends KeptFilter, PrintOptions {}

export async function exportCommand(
  cluster: Cluster,
  topic: string,
  options: KeptExportOptions,
): Promise<void> {
  const listing = await selectKept(cluster, topic, options);
  requireOneTopic(topic, listing);
  const others = options.reason === undefined ? otherReasonsOf(listing.entries) : [];
  if (others.length > 0)
    printMessage(
      `the records of ${others.join(', ')} may not be lost; select with --reason before you write an export again`,
    );
  const printer = new RecordPrinter(options);
  const gaps = [...listing.gaps];
  try {
    for await (const part of exportKept(await keptReader(cluster), listing.entries)) {
      if (part.kind === 'gap') gaps.push(part);
      else await printer.print({ topic, partition: part.entry.partition, record: part.record }, part.outcome);
    }
  } finally {
    await printer.end();
  }
  failIfIncomplete(gaps, 'the export is incomplete, unless other places had the same records');
}
