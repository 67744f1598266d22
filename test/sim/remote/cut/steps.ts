/** Steps of the stories about the cut of a restore point. */
import { mock } from 'node:test';
import { SaveJobs } from '../../../../broker/features/backups/points/save-jobs.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type {
  SavePartitionsRequest,
  SavePartitionsResponse,
} from '../../../../common/protocol/generated/save-partitions.ts';
import { commit, keysIn, takePoint } from '../restore-fixture.ts';
import type { TieredFixture } from '../tiered-fixture.ts';

export const isNewestCut = (fixture: TieredFixture): boolean =>
  keysIn(fixture, 'points').at(-1)!.endsWith('-00');

/** Resolves when a point is cut, and its first point file waits. The result lets it go on, and resolves when it is written. */
export async function beginPoint(fixture: TieredFixture, offset = 0): Promise<() => Promise<unknown>> {
  const { bucket, cluster } = fixture;
  // The groups are saved first.
  await commit(fixture, offset);
  let isWaiting = false;
  bucket.onRequest = (operation, key) => {
    if (operation !== 'put' || !key.includes('/copies/')) return;
    isWaiting = true;
    throw new ObjectStoreError('throttled', 'withheld');
  };
  const point = takePoint(fixture);
  await cluster.until(() => isWaiting);
  return () => {
    bucket.onRequest = () => {};
    return point;
  };
}

type Answer = (request: SavePartitionsRequest) => Promise<SavePartitionsResponse>;

/** Lets `answer` delay or replace the answers of the leaders, while `work` runs. */
export async function withAnswers<Result>(
  answer: (request: SavePartitionsRequest, usual: Answer) => Promise<SavePartitionsResponse>,
  work: () => Promise<Result>,
): Promise<Result> {
  const usual = Object.getOwnPropertyDescriptor(SaveJobs.prototype, 'answer')!.value as Answer;
  const mocked = mock.method(SaveJobs.prototype, 'answer', function (this: SaveJobs, request) {
    return answer(request, (changed) => usual.call(this, changed));
  } as Answer);
  return work().finally(() => mocked.mock.restore());
}

/** The brokers answer like those of release 0.5.0. A restore extends such a point also by objects with transactions. */
export const takeUncutPoint = (fixture: TieredFixture): Promise<unknown> =>
  withAnswers(
    (request, usual) => usual({ ...request, cutStep: '', notes: [] }),
    () => takePoint(fixture),
  );
