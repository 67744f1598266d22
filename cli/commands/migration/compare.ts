/** `caudal compare`: its arguments and options. It loads its code when it runs. */
import { Command, Option } from 'commander';

import { areas } from '../../../client/compare/report.ts';
import type { CompareArguments } from '../../compare/compare.ts';
import { addOutputOption, timeoutOption } from '../client-options.ts';
import { collect, collectChoices } from '../parsers.ts';

const patternForms = 'a name, a name with * for any text, or a regular expression (repeatable)';

const exitCodes = `
Exit codes:
  0  the clusters are equal
  1  there is a difference
  2  wrong usage, such as the same cluster on both sides
  3  there is only lag
  4  no difference was found, but something could not be compared`;

export function compareCommand(): Command {
  const command = new Command('compare')
    .description(
      'compare the topics, records, groups, ACLs, users, quotas and schemas of two clusters; it changes nothing',
    )
    .argument('<old>', 'the original cluster: HOST:PORT[,HOST:PORT], or the name of a profile')
    .argument('<new>', 'its copy, in the same form')
    .option('--all', 'compare every record instead of a sample')
    .option('--old-config <file>', 'a client.properties of Kafka, for TLS and SASL of the old cluster')
    .option('--new-config <file>', 'the same for the new cluster')
    .option(
      '--old-registry <url>',
      'the schema registry of the old cluster (default: that of its settings, or of its brokers)',
    )
    .option('--new-registry <url>', 'the same for the new cluster')
    .option('--topic <pattern>', `compare only these topics: ${patternForms}`, collect)
    .option('--exclude-topic <pattern>', 'leave out these topics (repeatable)', collect)
    .option('--group <pattern>', `compare only these groups: ${patternForms}`, collect)
    .option('--exclude-group <pattern>', 'leave out these groups (repeatable)', collect)
    .addOption(
      new Option('--skip <area,...>', `leave out some of: ${areas.join(', ')}`).argParser(
        collectChoices(areas),
      ),
    )
    .option('--ignore-setting <name>', 'leave out this setting of topics (repeatable)', collect)
    .option('--ignore-timestamps', 'do not compare the timestamps of records')
    .option(
      '--accept-cleanup',
      'do not count it as lag if retention or compaction has gone further on one side',
    )
    .addOption(timeoutOption())
    .addHelpText('after', exitCodes);
  return addOutputOption(command).action(
    async (oldSide: string, newSide: string, options: CompareArguments) =>
      (await import('../../compare/compare.ts')).runCompare({ OLD: oldSide, NEW: newSide }, options),
  );
}
