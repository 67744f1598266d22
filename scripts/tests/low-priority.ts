/** Loaded into the process of a test file that only computes. The process and its children then give way to all other tests. */
import { existsSync, readdirSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { isMainThread } from 'node:worker_threads';

// On Linux, each thread has its own priority, and Node has already started those that compile and collect garbage.
const threads = existsSync('/proc/self/task') ? readdirSync('/proc/self/task').map(Number) : [process.pid];
// Only root may raise a priority. A worker loads this file too: it has inherited its priority, and an earlier worker may just be ending.
for (const id of isMainThread ? threads : [])
  setPriority(id, Math.max(getPriority(id), constants.priority.PRIORITY_BELOW_NORMAL));
