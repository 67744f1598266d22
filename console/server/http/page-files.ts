/** Serves the built page from memory. No request names a path on the disk. */
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';

import type { FastifyInstance } from 'fastify';

import { HttpError } from './errors.ts';

const types: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** `folder` has index.html, and gzipped assets with a hash in their names. */
export function servePage(app: FastifyInstance, folder: string, pathPrefix: string): void {
  for (const file of readdirSync(join(folder, 'assets'))) {
    const name = file.replace(/\.gz$/, '');
    const compressed = readFileSync(join(folder, 'assets', file));
    app.get(`/assets/${name}`, { schema: { hide: true } }, (request, reply) => {
      reply.type(types[extname(name)]!).header('vary', 'accept-encoding');
      reply.header('cache-control', 'public, max-age=31536000, immutable');
      if (!/\bgzip\b(?!;\s*q=0(?![.\d]*[1-9]))/.test(request.headers['accept-encoding'] ?? ''))
        return reply.send(gunzipSync(compressed));
      return reply.header('content-encoding', 'gzip').send(compressed);
    });
  }
  const html = readFileSync(join(folder, 'index.html'), 'utf8').replace(
    '<base href="/">',
    `<base href="${pathPrefix}/">`,
  );
  // All other addresses belong to the router of the page.
  app.setNotFoundHandler(({ method, url }, reply) => {
    if (!['GET', 'HEAD'].includes(method) || /^\/(?:api|assets)\//.test(url))
      throw new HttpError(404, `${method} ${url} does not exist.`);
    return reply.type('text/html; charset=utf-8').send(html);
  });
}
