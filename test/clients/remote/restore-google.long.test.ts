// The story of a restore, on a mock of Google Cloud Storage. The brokers get their tokens from a metadata server, as on GKE.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { GoogleCloud } from '../../support/google/google-cloud.ts';
import { enterOnlyLoopback } from '../../support/only-loopback.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { BucketFaults } from './bucket-faults.ts';
import { restoreStory } from './restore.contract.ts';

const skip = (await skipWithout('kcat')) || (await enterOnlyLoopback());

function operationOf(method: string, url: string): string {
  if (method !== 'GET') return method === 'POST' ? 'put' : 'other';
  if (url.includes('/o?')) return 'list';
  return url.includes('alt=media') ? 'get' : 'other';
}

test('a cluster comes back from Google through throttling, cut connections and expired tokens', {
  skip,
}, async (context) => {
  const google = await GoogleCloud.start();
  context.after(() => google.remove());
  const faults = new BucketFaults(google);
  google.intercept = ({ method = '', url = '' }, answer, body) => {
    // The body of an upload begins with its key.
    const text = decodeURIComponent(url) + body.toString('latin1', 0, 1_000);
    faults.meet(operationOf(method, url), text, answer);
    return false;
  };
  const wrong = join(google.env['CLOUDSDK_CONFIG']!, 'wrong.json');
  await writeFile(`${wrong}.token`, 'wrong');
  const federation = await google.credentialsOf('federation');
  await writeFile(wrong, JSON.stringify({ ...federation, credential_source: { file: `${wrong}.token` } }));
  const bucket = await google.newBucket({ prefix: 'shop', identity: 'metadata' });
  await restoreStory(context, { bucket, wrongLogin: { GOOGLE_APPLICATION_CREDENTIALS: wrong }, faults });
});
