// The entry of both threads for ranges of files. The build makes dist/range-thread.js of it.

import { parentPort, workerData } from 'node:worker_threads';
import { serveChecks } from './checker.ts';
import { openLinuxCalls } from './linux-calls.ts';
import { serveSends } from './sender.ts';
import type { RangeThreadRole } from './thread-messages.ts';

// Node would print that its foreign function interface is experimental, between the lines of the broker's log.
process.removeAllListeners('warning');

const given = workerData as RangeThreadRole;
if (given.role === 'sender') serveSends(parentPort!, openLinuxCalls(), given.event);
else serveChecks(parentPort!, openLinuxCalls());
