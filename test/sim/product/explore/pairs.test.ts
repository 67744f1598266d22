/** Only what has had an effect meets, and only pairs that a run can have are missed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choices } from '../choices.ts';
import { mirrorChoices } from '../mirror/mirror-run.ts';
import { mutants } from '../mutants.ts';
import { plotsOfMirror, plotsOfOneCluster } from '../plots.ts';
import { allWords, effects, Meetings, unknownAmong, wordsWithEffect } from './pairs.ts';

const casesOf = (...names: readonly string[]): Map<string, number> => new Map(names.map((name) => [name, 1]));

test('each action has a situation that shows its effect, and each such entry names a word', () => {
  const withoutEffect = [...choices.actions, ...mirrorChoices.actions].filter((name) => !(name in effects));
  const unknown = Object.keys(effects).filter((word) => !allWords.includes(word));
  assert.deepEqual({ withoutEffect, unknown }, { withoutEffect: [], unknown: [] });
});

test('a misspelt word is unknown, and no planted bug and no plot has one', () => {
  assert.deepEqual(unknownAmong(['kill', 'kil', 'target: kill', 'letters']), ['kil']);
  assert.deepEqual(unknownAmong(mutants.flatMap(({ words = [] }) => words)), []);
  assert.deepEqual(unknownAmong([...plotsOfOneCluster, ...plotsOfMirror].flat()), []);
});

test('a word counts only if the run has tried it, and has seen its effect in the same cluster', () => {
  assert.deepEqual(wordsWithEffect(casesOf('tried fold', 'tried tiered', 'tried kill')), ['kill']);
  assert.deepEqual(wordsWithEffect(casesOf('fold', 'record from the bucket')), []);
  assert.deepEqual(wordsWithEffect(casesOf('tried fold', 'fold')), ['fold']);
  assert.deepEqual(wordsWithEffect(casesOf('tried fold').set('fold', 0)), []);
  assert.deepEqual(wordsWithEffect(casesOf('tried fold', 'target: fold', 'tried target: fold')), [
    'target: fold',
  ]);
  assert.deepEqual(wordsWithEffect(casesOf('target: tried kill')), ['target: kill']);
});

test('a pair that the setup of a run forbids is not missed', () => {
  assert.deepEqual(new Meetings(['lose a leader', 'erased disk']).unmet, [['erased disk', 'lose a leader']]);
  assert.deepEqual(new Meetings(['Kafka 2.0', 'Kafka 2.8']).unmet, []);
  assert.deepEqual(new Meetings(['mirror', 'target: reset the queue']).unmet, []);
});

test('words meet only within one run, and the pairs of frequent words are listed first', () => {
  const meetings = new Meetings(['kill', 'stop', 'pause', 'outage']);
  meetings.add(casesOf('tried kill', 'tried stop'));
  meetings.add(casesOf('tried pause', 'tried stop'));
  meetings.add(casesOf('tried outage', 'tried kill'));
  assert.deepEqual(meetings.unmet, [
    ['kill', 'pause'],
    ['stop', 'outage'],
    ['pause', 'outage'],
  ]);
});
