// The phases of mirrored topics: the actions of a person, the steps of the driver, and the description.

import assert from 'node:assert/strict';
import test from 'node:test';
import { surveyMirrorResponseGroup } from '../../../../../common/protocol/generated/survey-mirror.ts';
import {
  login,
  MirrorFixture,
  type Reporter,
  settings,
} from '../../../../../test/sim/mirror/control/mirror-fixture.ts';
import {
  isMirrorActive,
  mirrorNoteRecord,
  sourceClusterIdNote,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import { isWritable } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import { MirrorReports } from '../control/mirror-reports.ts';
import { holdingMsMax } from '../control/next-step.ts';

const noReports = new MirrorReports([]);

/** Only partition 1 of the topic `b` differs. */
const onePartition =
  (changes: ReturnType<Reporter>): Reporter =>
  (topic, index) =>
    topic === 'b' && index === 1 ? changes : {};

function holding(): MirrorFixture {
  const cluster = new MirrorFixture(['a', 'b']);
  assert.equal(cluster.ask('promote'), 'NONE');
  assert.equal(cluster.phases, 'holding holding');
  return cluster;
}

test('a name selects one topic, a pattern several, and an item that selects none is an error', () => {
  const cluster = new MirrorFixture(['a-1', 'a.2', 'b']);
  const plan = (...topics: string[]): unknown =>
    cluster.ask('stop', { topics, validateOnly: true }) === 'NONE'
      ? cluster.response!.topics
      : cluster.response!.errorMessage;
  assert.deepEqual(plan(), ['a-1', 'a.2', 'b']);
  assert.deepEqual(plan('a.*', 'a.2'), ['a-1', 'a.2']);
  assert.equal(plan('b', 'a.1'), 'The mirror has no topic a.1.');
  assert.equal(plan('b', 'c.*'), 'No topic of the mirror matches "c.*".');
  assert.match(String(plan('*')), /neither the name of a topic nor a valid pattern/);
  assert.equal(cluster.phases, 'copying copying copying');
});

test('a pause of all topics halts the whole mirror, and any resume ends that', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  cluster.ask('pause', { topics: ['a'] });
  assert.equal(isMirrorActive(cluster.mirror), true);
  cluster.ask('pause');
  assert.deepEqual([cluster.phases, cluster.describe().state], ['paused paused', 'paused']);
  assert.equal(isMirrorActive(cluster.mirror), false);
  cluster.ask('resume', { topics: ['b'] });
  assert.equal(cluster.phases, 'paused copying');
  assert.equal(isMirrorActive(cluster.mirror), true);
  assert.equal(cluster.ask('promote'), 'POLICY_VIOLATION');
  assert.deepEqual(
    cluster.response!.blockers.map(({ topic, cause }) => `${topic} ${cause}`),
    ['a paused'],
  );
});

test('each action writes nothing when it is sent again', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  for (const action of ['pause', 'resume', 'promote', 'stop']) {
    cluster.ask(action);
    assert.notDeepEqual(cluster.records, []);
    assert.equal(cluster.ask(action), 'NONE');
    assert.deepEqual([cluster.records, cluster.response!.topics], [[], ['a', 'b']]);
  }
});

test('one blocker of one partition refuses the promotion of all its selected topics', () => {
  const cases: Record<string, ReturnType<Reporter>> = {
    'open-transaction': { openTransactions: 1 },
    'source-still-written': { quietMs: 59_999 },
    'lag-unknown': { sourceEndOffset: -1 },
    lagging: { sourceEndOffset: 900, lagMs: 6_000 },
    'not-authorized': { cause: 'not-authorized', message: 'No Read.' },
  };
  const cluster = new MirrorFixture(['a', 'b']);
  for (const [cause, changes] of Object.entries(cases)) {
    const reports = cluster.reports(onePartition(changes));
    assert.equal(cluster.ask('promote', {}, reports), 'POLICY_VIOLATION');
    assert.deepEqual(
      cluster.response!.blockers.map((one) => `${one.topic} ${one.cause}`),
      [`b ${cause}`],
    );
    assert.deepEqual(
      cluster.describe(reports).topics[1]!.blockers.map((one) => one.cause),
      [cause],
    );
    assert.equal(cluster.ask('promote', { topics: ['a'], validateOnly: true }, reports), 'NONE');
  }
  assert.equal(
    cluster.ask('promote', {}, cluster.reports(onePartition({ quietMs: -1 }))),
    'POLICY_VIOLATION',
  );
  assert.equal(cluster.ask('promote', {}, noReports), 'POLICY_VIOLATION');
  assert.equal(cluster.phases, 'copying copying');
});

test('the blocker source-still-written advises forwarded writes only while they are off', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  const advice = (): string => {
    cluster.ask('promote', {}, cluster.reports(onePartition({ quietMs: 0 })));
    return cluster.response!.blockers[0]!.message;
  };
  assert.match(advice(), /move them here with caudal\.forward\.writes=true/);
  assert.equal(cluster.ask('alter', settings({ 'caudal.forward.writes': 'true' })), 'NONE');
  assert.doesNotMatch(advice(), /caudal\.forward\.writes/);
  assert.match(advice(), /only in the message formats 0 and 1\. Move the producers that still write there/);
});

test('members at the source cluster and a topic that is not copied are warnings of a promotion', () => {
  const cluster = new MirrorFixture(['a']);
  const groups = [surveyMirrorResponseGroup({ groupId: 'g', sourceMembers: 2, topics: ['a'] })];
  const problems = [{ cause: 'topic-conflict', topic: 'x', message: 'It exists.' }];
  assert.equal(cluster.ask('promote', {}, cluster.reports(undefined, { groups, problems })), 'NONE');
  assert.deepEqual(
    cluster.response!.warnings.map(({ cause }) => cause),
    ['group-at-source', 'topic-conflict'],
  );
});

test('a promotion warns of each selected topic that the mirror could not create', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  const problems = [
    { cause: 'not-authorized', topic: 'hidden', message: 'Its settings cannot be read.' },
    { cause: 'topic-missing', topic: 'named', message: 'The source does not have it.' },
    { cause: 'topic-missing', topic: 'b', message: 'This topic stays mirrored.' },
  ];
  assert.equal(cluster.ask('promote', { topics: ['a'] }, cluster.reports(undefined, { problems })), 'NONE');
  assert.deepEqual(
    cluster.response!.warnings.map(({ topic }) => topic),
    ['hidden', 'named'],
  );
});

test('a failover warns of each selected topic that the mirror could not create', () => {
  const cluster = new MirrorFixture(['a']);
  const problems = [{ cause: 'not-authorized', topic: 'hidden', message: 'Its settings cannot be read.' }];
  assert.equal(
    cluster.ask(
      'stop',
      {},
      cluster.reports(() => ({ isChecked: true }), { problems }),
    ),
    'NONE',
  );
  assert.deepEqual(
    cluster.response!.warnings.map(({ topic }) => topic),
    ['hidden'],
  );
});

test('a promotion waits for each final end, for new partitions and for all final offsets, and is then abandoned', () => {
  const incomplete: Record<string, (cluster: MirrorFixture) => MirrorReports> = {
    'b was not copied to the end': (cluster) => cluster.reports(onePartition({ isAtFinalEnd: false })),
    'not checked for new partitions': (cluster) => cluster.reports(undefined, { syncedOffset: 0 }),
    'final offsets': (cluster) => cluster.reports(undefined, { finalOffsetsPartitions: [0] }),
    'b: Partition 1: Its leader has not reported': (cluster) => cluster.reports(onePartition({ attempt: 0 })),
    'Partition 1: Its leader has not reported': (cluster) =>
      cluster.reports(onePartition({ leaderEpoch: -1 })),
  };
  for (const [reason, reportsOf] of Object.entries(incomplete)) {
    const cluster = holding();
    assert.equal(cluster.next(reportsOf(cluster), holdingMsMax - 1), undefined);
    assert.equal(cluster.step(cluster.next(reportsOf(cluster), holdingMsMax)), 'copying copying');
    assert.match(cluster.describe().topics[0]!.promotionProblem, new RegExp(reason));
    assert.equal(isMirrorActive(cluster.mirror), true);
    cluster.ask('promote');
    assert.equal(cluster.describe().topics[0]!.promotionProblem, '');
  }
});

test('a direct write, an open transaction or a failure abandons a promotion at once', () => {
  for (const changes of [
    { quietMs: 5 },
    { openTransactions: 1 },
    { cause: 'diverged', message: 'It differs.' },
  ]) {
    const cluster = holding();
    assert.equal(cluster.step(cluster.next(cluster.reports(onePartition(changes)))), 'copying copying');
  }
});

test('one decision promotes all topics and ends the mirror', () => {
  const cluster = holding();
  assert.equal(cluster.step(cluster.next()), 'promoting promoting');
  assert.equal(isMirrorActive(cluster.mirror), false);
  assert.equal(cluster.finish(), 'promoted promoted');
  assert.equal(cluster.describe().state, 'promoted');
  assert.equal(cluster.next(), undefined);
  assert.equal(cluster.ask('resume'), 'POLICY_VIOLATION');
  assert.equal(cluster.ask('alter', settings({ 'caudal.rate.bytes': '5000000' })), 'NONE');
});

test('a mirror goes on while it has other topics, and runs one promotion at a time', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  cluster.ask('promote', { topics: ['a'] });
  assert.equal(cluster.ask('promote', { topics: ['b'] }), 'POLICY_VIOLATION');
  assert.equal(cluster.ask('pause'), 'POLICY_VIOLATION');
  assert.equal(cluster.step(cluster.next()), 'promoting copying');
  assert.equal(isMirrorActive(cluster.mirror), true);
  assert.equal(cluster.ask('pause', { topics: ['a'] }), 'POLICY_VIOLATION');
  assert.equal(cluster.ask('pause', { topics: ['.*'] }), 'NONE');
  assert.equal(cluster.phases, 'promoting paused');
});

test('a step has no effect after an election, a failover or another attempt', () => {
  const elected = holding();
  const beforeElection = elected.next();
  elected.fence(1);
  assert.equal(elected.step(beforeElection), 'holding holding');

  const stopped = holding();
  const beforeStop = stopped.next();
  stopped.ask('stop');
  assert.equal(stopped.step(beforeStop), 'stopping stopping');
  const markers = stopped.next(stopped.reports(() => ({ resetOffset: 7 })));
  stopped.fence(1);
  assert.equal(stopped.step(markers), 'stopping stopping');

  const repeated = holding();
  const ofFirstAttempt = repeated.next();
  repeated.step(repeated.next(noReports, holdingMsMax));
  repeated.ask('promote');
  assert.equal(repeated.step(ofFirstAttempt), 'holding holding');
});

test('stop needs no report, and each partition takes writes from its own reset marker on', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  assert.equal(cluster.ask('stop', {}, noReports), 'NONE');
  // The source of the fixture has no topic ids, so it cannot prove its offsets.
  assert.deepEqual(
    cluster.response!.warnings.map(({ cause }) => cause),
    ['lag-unknown', 'groups-may-skip', 'lag-unknown', 'groups-may-skip'],
  );
  assert.equal(isMirrorActive(cluster.mirror), false);
  const abortedTransactions = Array.from({ length: 101 }, (_, producerId) => ({
    producerId,
    firstOffset: 3,
  }));
  const reporter: Reporter = (topic, index) => {
    if (topic === 'a') return { resetOffset: 7 };
    return index === 0 ? { resetOffset: 7, abortedTransactions } : undefined;
  };
  assert.equal(cluster.step(cluster.next(cluster.reports(reporter))), 'stopped stopping');
  assert.deepEqual(
    [0, 1].map((index) => isWritable(cluster.topics[1]!, index)),
    [true, false],
  );
  const described = cluster.describe(noReports);
  assert.deepEqual([described.abortedTransactionCount, described.abortedTransactions.length], [101, 100]);
  assert.deepEqual(described.abortedTransactions[9], {
    topic: 'b',
    partitionIndex: 0,
    producerId: 9,
    firstOffset: 3,
  });
});

test('a reset marker that is reported while the topic is copied opens no partition', () => {
  const cluster = new MirrorFixture(['a']);
  cluster.step(cluster.next(cluster.reports(() => ({ resetOffset: 7, lostOffsets: 1 }))));
  assert.equal(isWritable(cluster.topics[0]!, 0), false);
});

test('failures and lost offsets stay in the metadata, and a failed topic can still be stopped', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  const reports = cluster.reports(
    onePartition({ cause: 'diverged', message: 'It differs.', lostOffsets: 4 }),
  );
  cluster.step(cluster.next(reports));
  assert.equal(cluster.next(reports), undefined);
  const { state, problems, topics } = cluster.describe(noReports);
  assert.deepEqual([state, topics[1]!.lostOffsets], ['failed', 4]);
  assert.deepEqual(problems, [
    { cause: 'diverged', message: 'Partition 1: It differs.', topic: 'b', partitionIndex: 1 },
  ]);
  cluster.ask('stop');
  cluster.finish();
  assert.deepEqual([cluster.describe().state, cluster.describe().problems], ['stopped', []]);
});

test('the lag of a topic is unknown until the source cluster has answered for each partition', () => {
  const cluster = new MirrorFixture(['a', 'b']);
  const lags = (reporter: Reporter): number[][] =>
    cluster.describe(cluster.reports(reporter)).topics.map(({ lagRecords, lagMs }) => [lagRecords, lagMs]);
  assert.equal(cluster.describe(noReports).state, 'connecting');
  cluster.write(mirrorNoteRecord('old', sourceClusterIdNote, 'id'));
  assert.equal(cluster.describe().state, 'copying');
  assert.deepEqual(lags(onePartition({ sourceEndOffset: -1, lagMs: -1 })), [
    [0, 0],
    [-1, -1],
  ]);
  assert.deepEqual(lags(onePartition(undefined)), [
    [0, 0],
    [-1, -1],
  ]);
  assert.deepEqual(
    lags((_, index) => ({ sourceEndOffset: 10, lagMs: 20 + index })),
    [
      [6, 21],
      [6, 21],
    ],
  );
  // The source's end is older than the local one.
  assert.deepEqual(
    lags(() => ({ sourceEndOffset: 5 })),
    [
      [0, 0],
      [0, 0],
    ],
  );
});

test('the description has no secret', () => {
  const cluster = new MirrorFixture([]);
  cluster.ask('alter', settings(login));
  const configs = new Map(cluster.describe().configs.map(({ name, value }) => [name, value]));
  assert.deepEqual([configs.get('sasl.jaas.config'), configs.get('sasl.mechanism')], [null, 'PLAIN']);
});

test('with 10,000 partitions, a dead source cluster is one problem, and stop is one batch with a record for each topic and each due gap', () => {
  const names = Array.from({ length: 100 }, (_, index) => `t${index}`);
  const cluster = new MirrorFixture(names, new Map([['num.partitions', '100']]));
  const reports = cluster.reports(() => ({
    sourceEndOffset: -1,
    cause: 'source-unreachable',
    message: 'No answer.',
  }));
  const { state, problems, topics } = cluster.describe(reports);
  assert.deepEqual([state, problems.length], ['interrupted', 1]);
  assert.equal(topics.flatMap(({ partitions }) => partitions).length, 10_000);
  assert.equal(topics.flatMap(({ blockers }) => blockers).length, 100);
  cluster.ask('stop', {}, reports);
  assert.equal(cluster.records.length, 101 + 10_000);
  assert.equal(cluster.finish(), names.map(() => 'stopped').join(' '));
});
