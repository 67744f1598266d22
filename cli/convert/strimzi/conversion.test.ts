// The rules of the conversion. Each test reads the printed YAML again as kubectl would, and checks it against the schemas.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { stringify } from 'yaml';

import { convert, disk, kafka, plain, pool, topic, user } from '../../../test/support/strimzi-conversion.ts';
import type { Values } from '../source-field.ts';
import { convertStrimzi } from './conversion.ts';

const withAcls = (...acls: readonly object[]): object => user({ authorization: { type: 'simple', acls } });
const acl = (resource: object, fields: object = {}): object => ({
  resource: { type: 'topic', ...resource },
  operations: ['Read'],
  ...fields,
});
const outside = { name: 'outside', port: 9094, type: 'loadbalancer', tls: true };
const namesOf = (listeners: unknown): unknown[] => (listeners as Values[]).map(({ name }) => name);

test('a listener keeps its TLS, authentication, peers, source ranges, annotations and limits', () => {
  const networkPolicyPeers = [{ podSelector: {} }];
  const annotations = { 'example.org/internal': 'true' };
  const configuration = {
    loadBalancerSourceRanges: ['10.0.0.0/8'],
    bootstrap: { annotations },
    brokers: [{ broker: 0, annotations }],
    maxConnections: 7,
  };
  const listener = { ...outside, authentication: { type: 'tls' }, networkPolicyPeers, configuration };
  const authorization = { type: 'simple', superUsers: ['CN=root', 'ada'] };
  const { spec, leftOut } = convert(kafka({ listeners: [plain, listener], authorization }));
  assert.deepEqual(leftOut, []);
  assert.deepEqual(spec, {
    replicas: 3,
    storage: { size: '10Gi' },
    listeners: [
      { ...plain, type: 'Internal' },
      {
        ...outside,
        type: 'LoadBalancer',
        authentication: 'tls',
        loadBalancerSourceRanges: ['10.0.0.0/8'],
        annotations,
        networkPolicyPeers,
      },
    ],
    security: { authorization: true, superUsers: ['CN=root', 'ada'] },
    config: { 'log.retention.hours': 168, 'listener.name.outside.max.connections': 7 },
  });
});

test('a listener that would lose a protection is left out', () => {
  const local = { configuration: { externalTrafficPolicy: 'Local' } };
  for (const fields of [
    { authentication: { type: 'oauth' } },
    { authentication: { type: 'custom', sasl: true } },
    { authentication: {} },
    { authentication: { type: 'tls', future: 1 } },
    { authentication: { type: 'tls' }, tls: false },
    { tls: undefined },
    { tls: 'true' },
    { type: 'route' },
    { type: 'ingress' },
    { future: 1 },
    { configuration: { future: 1 } },
    { configuration: { brokers: [{ broker: 0, annotations: { internal: 'true' } }] } },
    { type: 'nodeport', configuration: { loadBalancerSourceRanges: ['10.0.0.0/8'] } },
    { ...local, networkPolicyPeers: [{ ipBlock: { cidr: '10.0.0.0/8' } }] },
  ]) {
    const { spec, leftOut } = convert(kafka({ listeners: [{ ...outside, ...fields }, plain] }));
    assert.deepEqual([namesOf(spec['listeners']), leftOut.length], [['plain'], 1], JSON.stringify(fields));
  }
  const cluster = kafka({ listeners: [plain, { ...outside, ...local }], authorization: { type: 'simple' } });
  assert.deepEqual(convert(cluster).leftOut, []);
  assert.equal(convert(cluster, withAcls(acl({ name: 'a' }, { host: '10.0.0.1' }))).leftOut.length, 1);
  const template = { perPodService: { metadata: { annotations: { internal: 'true' } } } };
  assert.equal(convert(kafka({ listeners: [plain, outside] }), pool('a', { template })).leftOut.length, 1);
});

test('a cluster without an internal listener gets a closed one, and not the open default', () => {
  const { spec } = convert(kafka({ listeners: [{ ...plain, authentication: { type: 'oauth' } }] }));
  const networkPolicyPeers = [{ podSelector: { matchLabels: { 'caudal.dev/cluster': 'shop' } } }];
  assert.deepEqual(spec['listeners'], [
    {
      name: 'clusterinternal',
      type: 'Internal',
      port: 9092,
      tls: true,
      authentication: 'tls',
      networkPolicyPeers,
    },
  ]);
});

test('a cluster that would lose a protection is left out with its pools', () => {
  for (const fields of [
    { authorization: { type: 'opa', url: 'http://opa' } },
    { authorization: { type: 'custom', authorizerClass: 'org.example.Own' } },
    { authorization: { type: 'simple', future: 1 } },
    { authorization: { type: 'simple', superUsers: ['a;User:ANONYMOUS'] } },
    { quotas: { type: 'kafka', producerByteRate: 1 } },
    { rack: { topologyKey: 'example.org/rack' } },
    { config: { 'min.insync.replicas': 'two' } },
    { config: { 'min.insync.replicas': ['$', '{env:COUNT}'].join('') } },
    { config: { 'create.topic.policy.class.name': 'org.example.Policy' } },
    { config: { 'quota.producer.default': 1000 } },
    { config: { 'group.min.session.timeout.ms': 9000, 'group.max.session.timeout.ms': 8000 } },
  ]) {
    const { resources, leftOut } = convert(kafka(fields), pool('a'));
    assert.deepEqual([resources, leftOut.length], [[], 2], JSON.stringify(fields));
  }
  assert.deepEqual(convert(kafka(), pool('a'), pool('b', { replicas: 'x' })).resources, []);
  assert.deepEqual(convert(kafka({ replicas: undefined })).leftOut, ['']);
});

test('settings that Strimzi ignores, or that open topics without rules, do not take effect', () => {
  const config = {
    'super.users': 'User:ANONYMOUS',
    'listener.name.plain.ssl.client.auth': 'none',
    'allow.everyone.if.no.acl.found': true,
    'ssl.enabled.protocols': 'TLSv1.3',
    'auto.create.topics.enable': false,
    'min.insync.replicas': 3,
    'log.retention.ms': -1,
    'inter.broker.protocol.version': '3.9',
  };
  const { spec, notes, leftOut } = convert(kafka({ config }));
  assert.deepEqual(spec['config'], {
    'ssl.enabled.protocols': 'TLSv1.3',
    'auto.create.topics.enable': 'false',
    'min.insync.replicas': 3,
    'log.retention.ms': -1,
  });
  assert.equal(notes.length, 3);
  assert.deepEqual(leftOut, ['spec.kafka.config[allow.everyone.if.no.acl.found]']);
});

test('each field that no rule reads is named, at any depth', () => {
  const fields = {
    future: { a: 1 },
    template: { pod: { future: [] } },
    storage: { ...disk, selector: { a: 'b' } },
  };
  const metadata = { annotations: { 'strimzi.io/future': 'x' }, labels: { 'strimzi.io/other': 'x' } };
  const { notes, text } = convert(kafka(fields, { cruiseControl: {} }, metadata));
  const expected = [
    'metadata.annotations[strimzi.io/future]',
    'metadata.labels[strimzi.io/other]',
    'spec.cruiseControl',
    'spec.kafka.future',
    'spec.kafka.storage.selector',
    'spec.kafka.template.pod.future',
  ];
  assert.deepEqual(notes.toSorted(), expected);
  for (const path of expected) assert.ok(text.includes(`# note: Kafka shop ${path}: not converted`), path);
});

test('pools of brokers come before their cluster, and volumes are deleted only if all say so', () => {
  const deleted = { ...disk, deleteClaim: true, class: 'fast' };
  const storage = { type: 'jbod', volumes: [deleted, { ...deleted, size: '512Mi' }] };
  const cluster = kafka({ replicas: undefined, storage: undefined });
  const all = convert(cluster, pool('big', { storage }), pool('voters', { roles: ['controller'] }));
  assert.deepEqual(all.kinds, ['BrokerPool', 'BrokerCluster']);
  assert.deepEqual(all.resources[0]!.spec['storage'], { size: '10752Mi', className: 'fast' });
  assert.deepEqual([all.spec['replicas'], all.spec['storage']], [0, { deletionPolicy: 'Delete' }]);
  assert.equal(convert(cluster, pool('big', { storage }), pool('kept')).spec['storage'], undefined);
  const mixed = { type: 'jbod', volumes: [deleted, disk] };
  assert.deepEqual(convert(cluster, pool('big', { storage: mixed })).resources, []);
  const disabled = kafka({}, {}, { annotations: { 'strimzi.io/node-pools': 'disabled' } });
  assert.deepEqual(convert(disabled, pool('a')).kinds, ['BrokerCluster']);
});

test('rules that keep brokers apart select the new pods', () => {
  const apart = (labelSelector: object): object => ({
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'host', labelSelector }],
    },
  });
  const selector = (name: string, value: string, poolKey: string): object => ({
    matchLabels: { app: 'log', [poolKey]: 'big' },
    matchExpressions: [{ key: name, operator: 'In', values: [value] }],
  });
  const pod = { affinity: apart(selector('strimzi.io/name', 'shop-kafka', 'strimzi.io/pool-name')) };
  assert.deepEqual(
    convert(kafka({ template: { pod } }, {}, { labels: { app: 'log', b: 'c' } })).spec['template'],
    {
      metadata: { labels: { app: 'log' } },
      spec: { affinity: apart(selector('caudal.dev/cluster', 'shop', 'caudal.dev/pool')) },
    },
  );
});

test('paused and unmanaged resources stay paused, and a paused user is left out', () => {
  const paused = { annotations: { 'strimzi.io/pause-reconciliation': 'true' } };
  const unmanaged = { annotations: { 'strimzi.io/managed': 'false' } };
  for (const input of [kafka({}, {}, paused), topic({}, paused), topic({}, unmanaged)])
    assert.equal(convert(input).spec['paused'], true);
  assert.deepEqual(convert(user({}, paused)).resources, []);
});

test('a topic keeps its name and settings, or is left out', () => {
  const config = { 'cleanup.policy': ['compact', 'delete'], 'message.timestamp.difference.max.ms': 5 };
  assert.deepEqual(convert(topic({ topicName: 'A_b', replicas: 3, config })).spec, {
    clusterRef: { name: 'shop' },
    topicName: 'A_b',
    partitions: 3,
    replicas: 3,
    config: {
      'cleanup.policy': 'compact,delete',
      'message.timestamp.before.max.ms': 5,
      'message.timestamp.after.max.ms': 5,
    },
  });
  const cluster = kafka({ config: { 'num.partitions': 12 } });
  assert.equal(convert(cluster, topic({ partitions: undefined })).spec['partitions'], 12);
  assert.deepEqual(convert(topic({ topicName: '__consumer_offsets' })).resources, []);
  for (const input of [
    topic({ config: { 'retention.ms': '7d' } }),
    topic({ replicas: 1, config: { 'min.insync.replicas': 2 } }),
    topic({}, { labels: {} }),
    { ...topic(), kind: undefined },
    { ...topic(), kind: 'kafkatopic' },
    topic({}, { name: 'Not_Valid' }),
  ]) {
    const { resources, leftOut } = convert(input);
    assert.deepEqual([resources, leftOut.length], [[], 1]);
  }
});

test('a user refers to the Secret that has its password', () => {
  const generated = user({ authentication: { type: 'scram-sha-512' } });
  const referenceOf = (...inputs: object[]): unknown =>
    (convert(...inputs).spec['authentication'] as Values)['passwordSecretRef'];
  assert.deepEqual(referenceOf(user()), { name: 'logins', key: 'a' });
  assert.deepEqual(referenceOf(generated), { name: 'a', key: 'password' });
  const prefixed = kafka({}, { entityOperator: { userOperator: { secretPrefix: 'kafka-' } } });
  assert.deepEqual(referenceOf(prefixed, generated), { name: 'kafka-a', key: 'password' });
  assert.deepEqual(referenceOf({ ...generated, status: { secret: 'x-a' } }), {
    name: 'x-a',
    key: 'password',
  });
  assert.equal(convert(generated).spec['secretName'], 'a-caudal');
  assert.doesNotMatch(convert(user()).text, /generated by Strimzi/);
});

test('ACLs keep their meaning', () => {
  const { spec, leftOut } = convert(
    withAcls(
      acl({ name: '*' }, { host: '*' }),
      acl({ name: 'shop-', patternType: 'prefix' }, { operations: undefined, operation: 'Write' }),
      acl({ type: 'group', name: 'g' }, { type: 'deny', host: '10.0.0.1', operations: ['Read', 'Write'] }),
      acl({ type: 'transactionalId', name: 't' }),
      acl({ type: 'cluster' }, { operations: ['All'] }),
    ),
  );
  assert.deepEqual(leftOut, []);
  assert.deepEqual(spec['access'], [
    { topic: '*', operations: ['Read'] },
    { topic: 'shop-*', operations: ['Write'] },
    { group: 'g', operations: ['Read'], effect: 'Deny', host: '10.0.0.1' },
    { transactionalId: 't', operations: ['Describe'] },
    {
      cluster: true,
      operations: ['Create', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite'],
    },
  ]);
});

test('a rule that cannot be converted is left out if it allows, and takes its user with it if it denies', () => {
  const good = acl({ name: 'a' });
  for (const rule of [
    acl({ name: 'orders*' }),
    acl({ name: '*', patternType: 'prefix' }),
    acl({ name: '', patternType: 'prefix' }),
    acl({ name: 'a', patternType: 'match' }),
    acl({ name: 'a' }, { host: 'example.org' }),
    acl({ name: 'a' }, { operation: 'Write' }),
  ]) {
    const allowed = convert(withAcls(rule, good));
    assert.deepEqual(
      [allowed.spec['access'], allowed.leftOut.length],
      [[{ topic: 'a', operations: ['Read'] }], 1],
    );
    assert.deepEqual(convert(withAcls({ ...rule, type: 'deny' }, good)).resources, []);
  }
  for (const rule of [
    { ...good, host: '10.0.0.0/8' },
    acl({ type: 'cluster' }, { operations: ['ClusterAction'] }),
  ]) {
    const { spec, leftOut } = convert(withAcls(rule));
    assert.deepEqual([spec['access'], leftOut.length], [undefined, 1]);
  }
  for (const rule of [
    { ...good, type: 'Deny' },
    { ...good, effect: 'deny' },
  ])
    assert.deepEqual(convert(withAcls(rule, good)).resources, []);
});

test('quotas only become stricter, and a user that would lose a protection is left out', () => {
  const quotas = { producerByteRate: 1024, requestPercentage: 200, controllerMutationRate: 2.5 };
  assert.deepEqual(convert(user({ quotas })).spec['quotas'], {
    producerByteRate: 1024,
    requestPercentage: 100,
    controllerMutationRate: 2,
  });
  for (const fields of [
    { quotas: { controllerMutationRate: 0.5 } },
    { quotas: { future: 1 } },
    { authentication: undefined },
    { authentication: { type: 'tls-external' } },
    { authentication: { type: 'scram-sha-512', password: { valueFrom: { future: {} } } } },
  ])
    assert.deepEqual(convert(user(fields)).resources, [], JSON.stringify(fields));
  assert.deepEqual(convert(kafka(), withAcls(acl({ name: 'a' }))).kinds, ['BrokerCluster']);
});

test('topics and users in a watched namespace refer to their cluster, which admits them', () => {
  const watching = { watchedNamespace: 'apps' };
  const entityOperator = { topicOperator: watching, userOperator: watching };
  const cluster = kafka({}, { entityOperator }, { namespace: 'kafka' });
  const there = { namespace: 'apps' };
  const [first, ...members] = convert(cluster, topic({}, there), user({}, there)).resources;
  assert.deepEqual(first!.spec['allowedNamespaces'], ['apps']);
  assert.deepEqual(first!.spec['userNamespaces'], [{ namespace: 'apps', userNames: ['*'] }]);
  const clusterRef = { name: 'shop', namespace: 'kafka' };
  assert.deepEqual(
    members.map(({ spec }) => spec['clusterRef']),
    [clusterRef, clusterRef],
  );
  assert.deepEqual(convert(cluster, user({ quotas: { producerByteRate: 1 } }, there)).kinds, [
    'BrokerCluster',
  ]);
});

test('a list from kubectl loses what the server and other tools have written', () => {
  const metadata = {
    namespace: 'kafka',
    uid: '1',
    resourceVersion: '2',
    managedFields: [{ manager: 'kubectl' }],
    finalizers: ['strimzi.io/topic-operator'],
    annotations: {
      'kubectl.kubernetes.io/last-applied-configuration': '{}',
      'argocd.argoproj.io/tracking-id': 'x',
      'helm.sh/resource-policy': 'keep',
    },
  };
  const list = {
    apiVersion: 'v1',
    kind: 'List',
    items: [{ ...topic({}, metadata), status: { topicId: 'x' } }],
  };
  for (const input of [list, JSON.stringify(list, undefined, '\t')]) {
    const { resources, notes } = convert(input);
    const annotations = { 'helm.sh/resource-policy': 'keep' };
    assert.deepEqual(resources[0]!.metadata, { name: 'a', namespace: 'kafka', annotations });
    assert.deepEqual(notes, ['metadata.annotations[argocd.argoproj.io/tracking-id]']);
  }
});

test('YAML is read as kubectl reads it, and comments follow their fields', () => {
  const { text, spec, resources } = convert(`# The cluster of the shop.
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata:
  name: shop
  labels: { since: 2024-01-02, at: "on" }
spec:
  kafka:
    replicas: 3 # one for each zone
    storage: { type: ephemeral }
    listeners:
      # For the old router.
      - &first { name: a, port: 9092, type: route, tls: yes }
      # For applications.
      - { <<: *first, name: b, type: internal }
    config:
      # Never delete.
      log.retention.ms: 9223372036854775807
`);
  assert.deepEqual(spec['listeners'], [{ name: 'b', type: 'Internal', port: 9092, tls: true }]);
  assert.deepEqual(spec['config'], { 'log.retention.ms': '9223372036854775807' });
  assert.deepEqual(resources[0]!.metadata['labels'], { since: '2024-01-02', at: 'on' });
  assert.match(text, /# The cluster of the shop.\napiVersion/);
  assert.match(text, /replicas: 3 # one for each zone\n/);
  assert.match(text, /listeners:\n +# For applications.\n +- name: b\n/);
  assert.match(text, /# Never delete.\n +log.retention.ms/);
});

test('a name with a line break stays inside its comment, and no value of another kind is printed', () => {
  const secret = 'kind: Secret\nmetadata: { name: s }\nstringData: { password: hidden }\n---\n';
  const key = 'x\n---\nkind: Pod\u2028---\u0085a: b';
  const { kinds: printed, text } = convert(secret + JSON.stringify(topic({ [key]: 1 })));
  assert.deepEqual(printed, ['Topic']);
  assert.match(text, /^# note: Secret s: /);
  assert.doesNotMatch(text, /hidden|[\u2028\u0085]/);
});

test('templates, patches, duplicates and broken YAML fail with their place', () => {
  const head = 'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata:\n';
  for (const [text, message] of [
    [`${head}  name: {{ .Values.name }}\n`, /^0.yaml:4: this is a template/],
    [`{{- if .Values.on }}\n${head}  name: a\n{{- end }}\n`, /^0.yaml:1: this is a template/],
    [`${head}  name: "{{ .Release.Name }}"\n`, /this is a template/],
    [`${head}  name: a\n  name: b\n`, /^0.yaml:5: invalid YAML/],
    [`${head}  name: *missing\n`, /anchor/],
    [`${head}  labels: &a { b: *a }\n`, /anchor/],
  ] as const)
    assert.throws(() => convert(text), { name: 'CommandError', message });
  assert.throws(
    () => convert(topic(), topic({ partitions: 4 })),
    /1.yaml:1: KafkaTopic a is also in 0.yaml:1/,
  );
  assert.deepEqual(convert(topic(), topic()).kinds, ['Topic']);
  const patched = { name: 'a/kustomization.yaml', text: 'patches: [{ path: tls.json }]' };
  assert.throws(() => convertStrimzi([patched]), /kubectl kustomize/);
});

test('the limits of one listener in config follow it to its new name', () => {
  const config = {
    'listener.name.plain-9092.connections.max.reauth.ms': 60_000,
    'listener.name.plain-9092.max.connections': 5,
    'listener.name.plain-9092.max.connection.creation.rate': 6,
    'listener.name.plain-9999.max.connections': 7,
    'listener.name.plain.max.connections': 8,
    'log.retention.ms': -1,
  };
  const { spec, notes } = convert(kafka({ config }));
  assert.deepEqual(spec['config'], {
    'listener.name.plain.connections.max.reauth.ms': 60_000,
    'listener.name.plain.max.connections': 5,
    'listener.name.plain.max.connection.creation.rate': 6,
    'log.retention.ms': -1,
  });
  assert.equal(notes.length, 2);
});

test('no label stays by which a tool would prune the new resource', () => {
  const marks = ['app.kubernetes.io/instance', 'applyset.kubernetes.io/part-of', 'kapp.k14s.io/app'];
  const labels = { ...Object.fromEntries(marks.map((key) => [key, 'old'])), team: 'sales' };
  const { resources, notes } = convert(kafka({}, {}, { labels }));
  assert.deepEqual(resources[0]!.metadata['labels'], { team: 'sales' });
  assert.equal(notes.length, marks.length);
});

test('a value keeps its control characters and line separators, but only as escapes', () => {
  for (const value of ['a\nb\u2028spec: {}\n', 'a\u2029b', 'a\u0085b', '\u009b2J\u007f\u001b', 'a\u202eb']) {
    const annotations = { text: value, [value]: 'key' };
    const { resources, text } = convert(JSON.stringify(topic({}, { annotations })));
    assert.deepEqual(resources[0]!.metadata['annotations'], annotations);
    assert.doesNotMatch(text.replaceAll('\n', ''), /[\p{Cc}\u2028-\u202e]/u);
  }
});

test('the sed command of the manual removes only the references to generated passwords', () => {
  const [, pattern] = /^sed .*'\/(.*)\/d'/m.exec(readFileSync('docs/migrate/strimzi.md', 'utf8'))!;
  const cluster = stringify(kafka({ listeners: [{ ...plain, tls: true }] })).replace(
    'tls: true',
    'tls: true # generated by Strimzi',
  );
  const { text } = convert(cluster, user({ authentication: { type: 'scram-sha-512' } }));
  assert.deepEqual(
    text.split('\n').filter((line) => new RegExp(pattern!).test(line)),
    ['    passwordSecretRef: { name: a, key: password } # generated by Strimzi'],
  );
});

test('a user in a namespace that its Kafka does not watch gets no access', () => {
  const here = { namespace: 'kafka' };
  const cluster = kafka({}, { entityOperator: { userOperator: { watchedNamespace: 'apps' } } }, here);
  const { kinds: printed, leftOut } = convert(cluster, user({}, here));
  assert.deepEqual([printed, leftOut], [['BrokerCluster'], ['metadata.namespace']]);
});

test('topics and users say that they lack the facts of a cluster that is left out', () => {
  const cluster = kafka({ quotas: { type: 'kafka' } });
  const { kinds: printed, text } = convert(cluster, topic(), user());
  assert.deepEqual(printed, ['Topic', 'User']);
  for (const kind of ['KafkaTopic', 'KafkaUser'])
    assert.match(text, new RegExp(`# note: ${kind} a: its Kafka is left out`));
});
