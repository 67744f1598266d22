/** A short form of frames.test.ts. It does not judge the time of a turn of the event loop. CAUDAL_SEED repeats a run. */
import { test } from 'node:test';
import { freshSeed } from '../../support/seed.ts';
import { assertSurvivesFrames } from './frame-run.ts';

const frames = 6_000;
const seed = freshSeed();

test(`${frames} hostile frames affect neither the broker nor other clients (seed ${seed})`, () =>
  assertSurvivesFrames(frames, seed, { workUnitsMax: Infinity }));
