// The entry of the conversion thread. The build makes dist/conversion-thread.js of it.

import { parentPort } from 'node:worker_threads';

import type { Converted } from '../../../common/port/record-converter.ts';
import { convertUp } from '../../../common/protocol/old-formats/convert-up.ts';
import { nodeConversionTools } from './conversion-tools.ts';
import { type ConversionAnswer, type ConversionTask, packBytes } from './thread-messages.ts';

/** Finished tasks are answered after this time, also if their message has more tasks. */
const answerAfterMs = 1;
const noBytes = new Uint8Array(0);

function convert({ direction, job }: ConversionTask): Converted {
  if (direction === 'up') return convertUp(job, nodeConversionTools);
  throw new Error('no conversion down');
}

function answerOf(task: ConversionTask): ConversionAnswer {
  const began = performance.now();
  try {
    return { result: convert(task), workMs: performance.now() - began };
  } catch (error) {
    return { failure: String((error as Error).stack ?? error) };
  }
}

/** The results are copied, because a conversion may have allocated far more memory than it has used. */
function send(answers: readonly ConversionAnswer[]): void {
  const { buffer, views } = packBytes(answers.map((one) => ('result' in one ? one.result.bytes : noBytes)));
  const packed = answers.map((one, index) =>
    'result' in one ? { ...one, result: { ...one.result, bytes: views[index]! } } : one,
  );
  parentPort!.postMessage(packed, [buffer]);
}

parentPort!.on('message', (tasks: readonly ConversionTask[]) => {
  let answers: ConversionAnswer[] = [];
  let sentAt = performance.now();
  for (const task of tasks) {
    answers.push(answerOf(task));
    if (performance.now() - sentAt < answerAfterMs) continue;
    send(answers);
    answers = [];
    sentAt = performance.now();
  }
  if (answers.length > 0) send(answers);
});
