// Answers SavePartitions. A partition may need hours, so its job outlives the request, and the controller asks again.
//
// - The active controller sends SavePartitions to the leaders while it takes a restore point. To *save* a partition
//   means to put its committed records into the bucket, and to return its offsets (`partition-saver.ts`).
// - Each request names its round (`point-survey.ts`). The first requests of a round are the steps of its cut (`cut-notes.ts`).

import { DiskError } from '../../../../common/port/disk.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type SavePartitionsRequest,
  type SavePartitionsRequestPartition,
  type SavePartitionsResponse,
  savePartitionsResponse,
  type SavePartitionsResponsePartition,
} from '../../../../common/protocol/generated/save-partitions.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { partitionKey } from '../../bucket/rules/point-format.ts';
import { isPointId } from '../../bucket/rules/point-key.ts';
import { CorruptLogError } from '../../../log/corrupt-log.ts';
import { CutNotes, type CutNotesContext } from './cut-notes.ts';
import { PartitionSaver, SaveError, type SaverContext } from './partition-saver.ts';
import { decodeSaved, writeSavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { PointFileList } from '../../bucket/rules/points/file-list.ts';
import { Writer } from '../../../../common/protocol/writer.ts';

interface SaveJob {
  readonly ended: Promise<void>;
  readonly progress: SaveProgress;
  result?: SavePartitionsResponsePartition;
}

interface SaveProgress {
  saver?: PartitionSaver;
  /** As the last response has reported them. */
  leftBytes: number;
}

/** The longest wait for the jobs before the response is sent. It is below the timeout of the request. */
const answerMsMax = 1_000;
/** A response ends with the result that reaches this size. The next request gets the others. */
const answerBytes = 1 << 20;
/** Further jobs begin in slices of the budget. */
const jobsAtOnceMax = 128;
/** These errors are reported to the controller as the problem of one partition. Any other error is a bug. */
const operatingErrors = [SaveError, ObjectStoreError, DiskError, CorruptLogError, ProtocolError];

/** Notes the present estimate in each job. The bytes of a job that has failed count as neither copied nor left. */
function measure(jobs: readonly SaveJob[]): Pick<SavePartitionsResponse, 'copiedBytes' | 'leftBytes'> {
  const sums = { copiedBytes: 0, leftBytes: 0 };
  for (const { progress, result } of jobs) {
    if (result?.saved === null) continue;
    const leftBytes = result === undefined ? (progress.saver?.leftBytes ?? progress.leftBytes) : 0;
    sums.copiedBytes += Math.max(0, progress.leftBytes - leftBytes);
    sums.leftBytes += leftBytes;
    progress.leftBytes = leftBytes;
  }
  return sums;
}

export class SaveJobs {
  readonly #context: SaverContext;
  readonly #broker: CutNotesContext;
  /** The point and the round of the last request. A request for another one cancels the running jobs. */
  #round = '';
  #jobs = new Map<string, SaveJob>();
  #notes: CutNotes;

  constructor(context: SaverContext, broker: CutNotesContext) {
    this.#context = context;
    this.#broker = broker;
    this.#notes = new CutNotes(broker);
  }

  async answer(request: SavePartitionsRequest): Promise<SavePartitionsResponse> {
    const { pointId, round, partitions } = request;
    if (!isPointId(pointId)) return savePartitionsResponse({ errorCode: errorCode.INVALID_REQUEST });
    const requestedRound = `${pointId} ${round}`;
    if (this.#round !== requestedRound) {
      this.#round = requestedRound;
      this.#jobs = new Map();
      this.#notes.close();
      this.#notes = new CutNotes(this.#broker);
    }
    this.#notes.onRequest();
    if (request.cutStep !== '') return savePartitionsResponse(await this.#notes.answer(request));
    const jobs = this.#jobs;
    const asked = partitions.map((one) => jobs.get(partitionKey(one)) ?? this.#start(pointId, one));
    const allEnded = Promise.all(asked.map(({ ended }) => ended));
    await this.#context.tiered.calls.tasks.withTimeout(allEnded, answerMsMax);
    const results: SavePartitionsResponsePartition[] = [];
    let bytes = 0;
    for (const { result } of asked) {
      if (result === undefined || bytes >= answerBytes) continue;
      results.push(result);
      bytes += result.saved?.length ?? 0;
    }
    // Ended jobs are forgotten. So the next request repeats a job that has failed, or whose response was lost.
    for (const result of results) jobs.delete(partitionKey(result));
    return savePartitionsResponse({ partitions: results, ...measure(asked) });
  }

  #start(pointId: string, partition: SavePartitionsRequestPartition): SaveJob {
    const { topicId, index } = partition;
    const progress = { leftBytes: 0 };
    const job: SaveJob = {
      progress,
      ended: this.#save(pointId, partition, progress).then(
        (saved) => {
          job.result = { topicId, index, saved, problem: '' };
        },
        (error: unknown) => {
          if (!operatingErrors.some((kind) => error instanceof kind)) throw error;
          job.result = { topicId, index, saved: null, problem: (error as Error).message };
        },
      ),
    };
    this.#jobs.set(partitionKey(partition), job);
    this.#context.tiered.track(job.ended);
    return job;
  }

  async #save(
    pointId: string,
    { topicId, index, previous, outdatedBytes }: SavePartitionsRequestPartition,
    progress: SaveProgress,
  ): Promise<Uint8Array> {
    const jobs = this.#jobs;
    const notes = this.#notes;
    if (jobs.size >= jobsAtOnceMax) await this.#context.ports.timers.budget.nextSlice();
    const topic = this.#broker.replicas.storedTopic(topicId);
    const leader = topic?.replicas[index]?.leader;
    if (topic === undefined || leader === undefined) throw new SaveError('its leader does not serve it');
    // A new point or round replaces the map of jobs. This job notices that through `isWanted`, and stops.
    const isWanted = (): boolean => this.#jobs === jobs;
    const order = {
      topic,
      leader,
      pointId,
      outdatedBytes,
      isWanted,
      note: notes.of(leader),
      previous: previous === null ? undefined : decodeSaved(previous),
    };
    progress.saver = new PartitionSaver(this.#context, order);
    const saved = await progress.saver.save();
    notes.unpin(leader.stored);
    const files = await this.#context.store.inSlices(PointFileList.from(saved.files));
    const writer = new Writer(256);
    writeSavedLog(writer, { ...saved, files }, (page) => writer.link(page));
    return writer.toBytes();
  }
}
