/**
 * Runs several test files in one process. So they load their common modules only once, which takes most of the time of a short unit
 * test. The runner passes the files as arguments. Only files without global state may run together.
 */
import { before } from 'node:test';
import { pathToFileURL } from 'node:url';

// Node runs the `after` hooks as soon as no test is left. Without this wait, that can be before the next file has added its tests.
const loaded = Promise.withResolvers<void>();
before(() => loaded.promise);
for (const file of process.argv.slice(2)) await import(pathToFileURL(file).href);
loaded.resolve();
