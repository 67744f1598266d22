// Lists a bucket several times with the S3 adaptor of dist/, and prints `ok` or the error of each call. Arguments: endpoint, number of calls.

import { globSync } from 'node:fs';
import { join } from 'node:path';
import type * as adaptor from '../../../broker/os/s3.ts';
import { BundleLoader } from '../../../cli/bundle-loader.ts';
import type { ObjectStoreError } from '../../../common/port/object-store.ts';

const chunks = join(import.meta.dirname, '../../../dist/chunks');
const { S3Store } = new BundleLoader(chunks, 'test').load(
  globSync('s3-????????.js', { cwd: chunks })[0]!,
) as typeof adaptor;
const [endpoint, calls] = process.argv.slice(2);
const store = new S3Store({ bucket: 'logs', prefix: '', endpoint: endpoint!, region: '', credentials: '' });
for (let call = 0; call < Number(calls); call++) {
  const line = await store.list({ prefix: '' }).then(
    () => 'ok',
    ({ code, message }: ObjectStoreError) => `${code} ${message}`,
  );
  process.stdout.write(`${line}\n`);
}
store.close();
