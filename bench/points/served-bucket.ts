/** Serves a simulated bucket on the loopback interface, with the four requests of S3 that a broker sends. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { systemTimers } from '../../common/os/timers.ts';
import { type ObjectStore, ObjectStoreError } from '../../common/port/object-store.ts';
import type { SimBucket } from '../../test/sim/world/sim-bucket.ts';

const tag = (name: string, content: unknown): string => `<${name}>${String(content)}</${name}>`;
const etag = `"${'0'.repeat(32)}"`;
/** A real listing has these fields too, and the client parses them. */
const unusedFields =
  tag('LastModified', '2026-01-01T00:00:00.000Z') + tag('ETag', etag) + tag('StorageClass', 'STANDARD');

async function listing(store: ObjectStore, query: URLSearchParams): Promise<string> {
  const token = query.get('continuation-token');
  const { objects, folders, next } = await store.list({
    prefix: query.get('prefix') ?? '',
    startAfter: query.get('start-after') ?? '',
    groupsFolders: query.has('delimiter'),
    keysMax: Number(query.get('max-keys')),
    ...(token !== null && { page: atob(token) }),
  });
  const fields = [
    tag('IsTruncated', next !== undefined),
    next === undefined ? '' : tag('NextContinuationToken', btoa(next)),
    ...objects.map(({ key, bytes }) => tag('Contents', tag('Key', key) + tag('Size', bytes) + unusedFields)),
    ...folders.map((folder) => tag('CommonPrefixes', tag('Prefix', folder))),
  ];
  return tag('ListBucketResult', fields.join(''));
}

async function answer(store: ObjectStore, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, searchParams } = new URL(request.url!, 'http://127.0.0.1');
  const key = decodeURIComponent(pathname.split('/').slice(2).join('/'));
  response.setHeader('ETag', etag);
  if (request.method === 'PUT') {
    const checksum = Buffer.from(String(request.headers['x-amz-checksum-crc32c']), 'base64').readUInt32BE();
    await store.put(key, [await buffer(request)], checksum);
  } else if (request.method === 'DELETE') await store.delete(key);
  else if (key === '') response.write(await listing(store, searchParams));
  else {
    const [first = 0, last = 0] = request.headers.range!.match(/\d+/g)!.map(Number);
    const body = new Uint8Array(last + 1 - first);
    await store.get(key, first, body);
    response.writeHead(206, { 'Content-Range': `bytes ${first}-${last}/*` }).write(body);
  }
  response.end();
}

const errors: Readonly<Record<string, readonly [status: number, code: string]>> = {
  'not-found': [404, 'NoSuchKey'],
  checksum: [400, 'BadDigest'],
  short: [416, 'InvalidRange'],
};

export async function serveBucket(bucket: SimBucket): Promise<Server> {
  const store = bucket.open(systemTimers);
  const server = createServer((request, response) => {
    answer(store, request, response).catch((error: unknown) => {
      const known = error instanceof ObjectStoreError ? errors[error.code] : undefined;
      const [status, code] = known ?? [500, 'InternalError'];
      response.writeHead(status).end(tag('Error', tag('Code', code)));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
