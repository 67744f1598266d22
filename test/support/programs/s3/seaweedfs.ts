/** SeaweedFS of conda-forge, as an S3 server. It does not check checksums. */
import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { reservePort } from '../../reserved-port.ts';
import { condaProgram, skipWithoutConda } from '../conda-package.ts';
import { type S3Program, S3Server } from './s3-server.ts';

/** Each start waits 15 s for other volume servers. Version 4.09 does not wait, but it ends some lists too early. */
export const installSeaweedFs = (): Promise<string> => condaProgram('seaweedfs', '4.18', 'weed');
export const skipWithoutSeaweedFs = (): Promise<string | false> => skipWithoutConda('SeaweedFS');

export const seaweedFs: S3Program = async ({ folder, host, port, keys }) => {
  // A put of an administrator would create a missing bucket.
  const adminKeys = { accessKeyId: 'admin', secretAccessKey: randomUUID() };
  const identities = [keys, adminKeys].map((own) => ({
    name: own.accessKeyId,
    credentials: [{ accessKey: own.accessKeyId, secretKey: own.secretAccessKey }],
    actions: own === adminKeys ? ['Admin'] : ['Read', 'Write', 'List'],
  }));
  await writeFile(join(folder, 's3.json'), JSON.stringify({ identities }));
  const flags: Record<string, string | number | boolean> = {
    dir: folder,
    ip: '127.0.0.1',
    'ip.bind': '127.0.0.1',
    'master.telemetry': false,
    'master.peers': 'none',
    // So that a restart waits for no election.
    'master.resumeState': false,
    'master.volumeSizeLimitMB': 256,
    'volume.max': 1000,
    'volume.minFreeSpace': '100MiB',
    'filer.localSocket': join(folder, 'filer.sock'),
    s3: true,
    's3.config': join(folder, 's3.json'),
    's3.ip.bind': host,
    's3.port': port,
    's3.port.iceberg': 0,
    's3.localSocket': join(folder, 's3.sock'),
  };
  const leftFiles: string[] = [];
  for (const part of ['master', 'volume', 'filer', 's3']) {
    flags[`${part}.port`] ??= await reservePort();
    const grpc = (flags[`${part}.port.grpc`] = await reservePort());
    leftFiles.push(`/tmp/seaweedfs-${part}-grpc-${grpc}.sock`);
  }
  return {
    program: await installSeaweedFs(),
    args: ['-logtostderr', 'server', ...Object.entries(flags).map(([name, value]) => `-${name}=${value}`)],
    // Each bucket would start with seven volumes.
    env: { WEED_MASTER_VOLUME_GROWTH_COPY_1: '1' },
    adminKeys,
    leftFiles,
  };
};

export const startSeaweedFs = (options: { readonly host?: string } = {}): Promise<S3Server> =>
  S3Server.start(seaweedFs, options);
