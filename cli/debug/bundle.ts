/** `caudal debug bundle`. It fails only if it gets no part at all, because a broken cluster is its usual case. */
import { existsSync } from 'node:fs';
import { access, constants, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import type { ClientOptions } from '../commands/client-options.ts';
import { counted } from '../mirror/words.ts';
import { CommandError, printMessage, UsageError } from '../terminal/failure.ts';
import { version } from '../version.ts';
import { archiveOf } from './archive.ts';
import { collectAdmin, collectCluster } from './broker-parts.ts';
import { PartCollector } from './collector.ts';
import { type KubernetesPartOptions, KubernetesParts } from './kubernetes-parts.ts';
import { collectLocal, type LocalPartOptions } from './local-parts.ts';

export interface DebugBundleOptions extends ClientOptions, LocalPartOptions, Partial<KubernetesPartOptions> {
  readonly file?: string;
  readonly admin?: readonly string[];
  readonly tokenFile?: string;
}

async function collect(parts: PartCollector, { admin = [], ...options }: DebugBundleOptions): Promise<void> {
  const { namespace } = options;
  const work = [collectLocal(parts, options)];
  // With a namespace, the default addresses would be those of another cluster.
  if (namespace !== undefined) work.push(new KubernetesParts(parts, { ...options, namespace }).collect());
  else if (admin.length === 0) work.push(collectAdmin(parts, options));
  const namesCluster = (options.bootstrapServer ?? options.profile ?? options.commandConfig) !== undefined;
  if (namespace === undefined || namesCluster) work.push(collectCluster(parts, options));
  await Promise.all([...work, ...admin.map((one) => collectAdmin(parts, { ...options, admin: one }))]);
}

async function requireWritable(file: string): Promise<void> {
  if (file === '-') {
    if (process.stdout.isTTY) throw new UsageError('--file - writes an archive; redirect stdout to a file');
  } else if (existsSync(file)) throw new CommandError(`${file} exists; give another name with --file`);
  else await access(dirname(file), constants.W_OK);
}

export async function bundleCommand(options: DebugBundleOptions): Promise<void> {
  if (options.namespace === undefined && (options.context ?? options.operatorNamespace) !== undefined)
    throw new UsageError('--context and --operator-namespace need --namespace');
  const time = new Date();
  const name = `caudal-debug-${time.toISOString().replace(/[-:]|\.\d+/g, '')}`;
  const { file = `${name}.tar.gz` } = options;
  await requireWritable(file);

  const parts = new PartCollector(options.timeout);
  await collect(parts, options);
  for (const [reason, same] of Map.groupBy(parts.problems(), (problem) => problem.reason))
    printMessage(`${same[0]!.part}${same.length > 1 ? ` and ${same.length - 1} more` : ''}: ${reason}`);
  if (parts.count === 0)
    throw new CommandError('nothing could be collected; if no broker runs, give --log, --unit or --config');
  if ((options.namespace ?? options.log ?? options.unit) === undefined)
    printMessage('the archive has no logs; add them with --log, --unit or --namespace');

  const archive = await archiveOf(name, parts.files({ version, time }), time);
  if (file === '-') return void process.stdout.write(archive);
  await writeFile(file, archive, { flag: 'wx', mode: 0o600 });
  process.stdout.write(
    `Wrote ${counted(parts.count, 'part')} to ${file}. It has names and addresses: read it before you share it.\n`,
  );
}
