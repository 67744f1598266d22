/** The options of the commands that read a bucket, as settings of a broker. */
import type { BucketArguments } from '../../broker/features/backups/real/restore.ts';
import type { OutputForm } from '../terminal/render.ts';

export interface BucketOptions {
  readonly bucket?: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly addressingStyle?: string;
  readonly credentials?: string;
  readonly config?: string;
  readonly timeout: number;
  readonly output: OutputForm;
}

export function bucketArguments(
  options: Omit<BucketOptions, 'output'>,
  more: Readonly<Record<string, string | undefined>> = {},
): BucketArguments {
  const given = Object.entries({
    'caudal.remote.url': options.bucket,
    'caudal.remote.endpoint': options.endpoint,
    'caudal.remote.region': options.region,
    'caudal.remote.addressing.style': options.addressingStyle,
    'caudal.remote.credentials': options.credentials,
    ...more,
  });
  const settings = new Map(given.filter((entry): entry is [string, string] => entry[1] !== undefined));
  return { configFile: options.config, settings, patienceMs: options.timeout };
}
