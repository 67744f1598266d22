// The entry of the schema threads. The build makes dist/schema-thread.js of it.

import { parentPort, workerData } from 'node:worker_threads';

import { BlockingChecks } from '../../../common/schemas/checks.ts';
import { leaveTimeLimitToCaller } from '../../../common/schemas/limits.ts';
import { JobStart } from '../threads/job-start.ts';
import { RecordTasks } from './record-tasks.ts';
import type { RecordTask, SchemaTask, ThreadAnswer } from './thread-messages.ts';

const jobStart = new JobStart(workerData as SharedArrayBuffer);
const checks = new BlockingChecks();
const records = new RecordTasks();

function answerOf(task: SchemaTask | RecordTask): ThreadAnswer {
  switch (task.kind) {
    case 'parse':
      return checks.parse(task.schema);
    case 'format':
      return checks.format(task.schema, task.format);
    case 'compare':
      return checks.compare(task.comparison);
    case 'records':
      return records.answer(task);
  }
}

leaveTimeLimitToCaller();
parentPort!.on('message', (task: SchemaTask | RecordTask) => {
  jobStart.note();
  parentPort!.postMessage(answerOf(task));
});
