/** `caudal restore`: its commands with their options. Each command loads its code when it runs. */
import { Command, Option } from 'commander';

import type { BucketOptions } from '../restore/bucket-options.ts';
import type { RunOptions } from '../restore/run.ts';
import { addOutputOption, type ClusterVerbOptions, newClientCommand, withCluster } from './client-options.ts';
import { collect, parseDurationMs, parseInteger } from './parsers.ts';

const parseNodeId = parseInteger({ min: 0, max: 0x7fffffff });

const bucketCommand = (name: string, summary: string): Command =>
  addOutputOption(
    new Command(name)
      .description(summary)
      .option('--bucket <url>', 'the bucket, as in caudal.remote.url: s3://BUCKET or s3://BUCKET/PREFIX')
      .option('--endpoint <url>', 'URL of an S3-compatible server; without it, the bucket is in Amazon S3')
      .option('--region <name>', 'region of the bucket')
      .addOption(
        new Option('--addressing-style <style>', 'as in caudal.remote.addressing.style').choices([
          'auto',
          'path',
          'virtual',
        ]),
      )
      .option(
        '--credentials <path>',
        'as in caudal.remote.credentials; without it, they come from the environment',
      )
      .option('--config <file>', 'the settings of a broker, for the options that are not given')
      .addOption(
        new Option(
          '--timeout <duration>',
          'time for which a request is repeated while the bucket does not answer',
        )
          .default(30_000, '30s')
          .argParser(parseDurationMs),
      ),
  );

export function restoreCommand(): Command {
  return new Command('restore')
    .description('take restore points, and bring a cluster back from its bucket')
    .addCommand(
      bucketCommand('list', 'list the clusters of a bucket with their restore points')
        .alias('ls')
        .action(async (options: BucketOptions) => (await import('../restore/list.ts')).listCommand(options)),
    )
    .addCommand(
      bucketCommand(
        'run',
        'restore a cluster into the empty data folder of its first broker; the others then join it',
      )
        .argument(
          '[cluster]',
          'ID of the cluster, if the bucket has several; CLUSTER@NUMBER names an older point',
          'latest',
        )
        .option('-d, --data-dir <folder>', 'the data folder of this broker')
        .option('--node-id <number>', 'ID of this broker', parseNodeId)
        .option(
          '--brokers <ids>',
          'IDs of all brokers of the new cluster, separated by commas; default: only this one',
          (text) => text.split(',').map((id) => parseNodeId(id.trim())),
        )
        .option(
          '--empty-topic <name>',
          'do not download the copies of this topic, as when one is damaged; repeatable',
          collect,
        )
        .action(async (source: string, options: RunOptions) =>
          (await import('../restore/run.ts')).runCommand(source, options),
        ),
    )
    .addCommand(
      newClientCommand('point', 'write a restore point now, as before a planned shutdown, and wait for it')
        .option('--adopt-bucket', 'go on with a bucket that lacks the last restore point of this cluster')
        .action(async (options: ClusterVerbOptions & { readonly adoptBucket?: boolean }) => {
          const { pointCommand } = await import('../restore/point.ts');
          await withCluster(options, (cluster) => pointCommand(cluster, options));
        }),
    );
}
