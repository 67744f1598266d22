/** Installs the applications that use old versions of the protocol with their default settings. */
import { join } from 'node:path';
import { cached } from '../../support/cache.ts';
import { mustRun } from '../../support/process.ts';
import { unpackPackage } from '../../support/programs/debian-package.ts';

const telegrafModule = 'github.com/influxdata/telegraf@v1.37.2';
/** A build with all plugins takes many minutes. */
const telegrafTags =
  'custom,inputs.kafka_consumer,outputs.kafka,outputs.file,inputs.file,parsers.influx,serializers.influx';
const timeoutMs = 1_800_000;

/** Returns the path of Telegraf, built from its unmodified source. */
export async function telegrafProgram(): Promise<string> {
  const folder = await cached('telegraf', `${telegrafModule} ${telegrafTags}`, async (into) => {
    const download = await mustRun('go', ['mod', 'download', '-json', telegrafModule], {
      cwd: into,
      timeoutMs,
    });
    const { Dir: source } = JSON.parse(download.stdout.toString()) as { Dir: string };
    const build = ['build', '-tags', telegrafTags, '-o', join(into, 'telegraf'), './cmd/telegraf'];
    await mustRun('go', build, { cwd: source, timeoutMs });
  });
  return join(folder, 'telegraf');
}

/** Returns the path of Debian's Burrow. */
export async function burrowProgram(): Promise<string> {
  const folder = await cached('burrow', 'debian', (into) => unpackPackage('burrow', into));
  return join(folder, 'usr/bin/Burrow');
}
