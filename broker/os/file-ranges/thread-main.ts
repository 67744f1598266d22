// The entry of both threads for ranges of files. The build makes dist/range-thread.js of it.

import { constants, getPriority, setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { serveChecks } from './checker.ts';
import { openLinuxCalls } from './linux-calls.ts';
import { serveSends } from './sender.ts';
import type { RangeThreadRole } from './thread-messages.ts';

// Node would print that its foreign function interface is experimental, between the lines of the broker's log.
process.removeAllListeners('warning');

/** On a contended core, the thread gets about a tenth of the time of the event loop. So it gives way, but cannot starve. */
const addedNice = 10;
try {
  // On Linux, this changes only the calling thread.
  setPriority(Math.min(getPriority() + addedNice, constants.priority.PRIORITY_LOW));
} catch {
  // A sandbox may refuse the call. The thread then keeps its priority.
}

const given = workerData as RangeThreadRole;
if (given.role === 'sender') serveSends(parentPort!, openLinuxCalls(), given.event);
else serveChecks(parentPort!, openLinuxCalls());
