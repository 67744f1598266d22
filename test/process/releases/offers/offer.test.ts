/** The comparison finds each way in which an offer can go or become stricter, and lets additions and looser rules pass. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { BrokerConfigDefinition } from '../../../../broker/core/config/config-definition.ts';
import { parseConfigValue } from '../../../../broker/core/config/config-value.ts';
import { releases } from '../releases.ts';
import { offersOfCommand } from './commands.ts';
import { offersOfModule } from './exports.ts';
import { offersOfDefinition } from './files.ts';
import { compact, differences, type NamedOffer, type Offer } from './offer.ts';
import { offersOfOpenApi } from './routes.ts';
import { inputOffers, outputOffers, type Schema, schemaOfSample } from './schemas.ts';
import { offerOfSetting } from './settings.ts';

function compared(before: readonly NamedOffer[], now: readonly NamedOffer[]): readonly string[] {
  const [old, present] = [before, now].map(
    (all) => new Map(all.map(([name, offer]) => [name, compact(offer)])),
  );
  return differences(old!, present!);
}

test('between the first two releases, the comparison finds the settings and the rule that became stricter', () => {
  const [first, second] = releases();
  const found = differences(first!.offers, second!.offers);
  for (const expected of [
    'setting topic max.message.bytes has maximum 104857600, was unlimited',
    'setting broker message.max.bytes rejects "2147483647"',
    'setting broker group.consumer.assignors accepts only the values uniform, range',
    "field v1alpha1/BrokerCluster.spec.listeners[] has the new rule !(has(self.advertisedHost) || has(self.annotations)) || self.type != 'Internal'",
  ])
    assert.ok(found.includes(expected), expected);
});

test('a list equals itself, and each of its offers is missed when it is gone', () => {
  for (const { offers } of releases()) {
    assert.deepEqual(differences(offers, offers), []);
    assert.deepEqual(
      differences(offers, new Map()),
      [...offers.keys()].map((name) => `${name} is gone`),
    );
  }
});

test('a field with a narrower schema is stricter, and one with a wider schema is not', () => {
  const offersOf = (field: Schema): readonly NamedOffer[] =>
    inputOffers('x', { properties: { a: { items: field } } });
  const pairs: readonly (readonly [wide: Schema, narrow: Schema, difference: string])[] = [
    [{ maximum: 9 }, { maximum: 8 }, 'has maximum 8, was 9'],
    [{ minLength: 1 }, { minLength: 2 }, 'has minLength 2, was 1'],
    [{}, { maxItems: 5 }, 'has maxItems 5, was unlimited'],
    [{ enum: ['a', 'b'] }, { enum: ['a'] }, 'rejects the value b'],
    [{}, { enum: ['a'] }, 'accepts only the values a'],
    [{ type: 'number' }, { type: 'integer' }, 'rejects the type number'],
    [{ anyOf: [{ type: 'integer' }, { type: 'string' }] }, { type: 'string' }, 'rejects the type integer'],
    [{}, { pattern: '^a' }, 'has the new rule pattern "^a"'],
    [{}, { required: ['b'] }, 'has the new rule required b'],
    [{}, { additionalProperties: false }, 'has the new rule no other fields'],
    [{}, { 'x-kubernetes-validations': [{ rule: 'self == oldSelf' }] }, 'has the new rule self == oldSelf'],
    [{ 'x-kubernetes-preserve-unknown-fields': true }, {}, 'has lost unknown fields'],
    [{}, { multipleOf: 2 }, 'has the new rule multipleOf 2'],
    [{ default: 1 }, {}, 'has the default none, was 1'],
  ];
  for (const [wide, narrow, difference] of pairs) {
    assert.deepEqual(compared(offersOf(wide), offersOf(narrow)), [`x.a[] ${difference}`]);
    assert.deepEqual(compared(offersOf(narrow), offersOf(wide)), []);
  }
});

test('a CEL rule may apply to objects with a new field, unless a default gives it to old objects', () => {
  const before = inputOffers('x', { properties: { a: {} } });
  const isStricter = (rule: string, b: Schema = {}): boolean =>
    compared(before, inputOffers('x', { properties: { a: {}, b }, 'x-kubernetes-validations': [{ rule }] }))
      .length > 0;
  assert.equal(isStricter('!has(self.b) || self.a > 1'), false);
  assert.equal(isStricter('!has(self.b) || self.a > 1', { default: 1 }), true);
  assert.equal(isStricter('!has(self.a) || self.a > 1'), true);
  assert.equal(isStricter('!has(self.b) || true ? self.a > 1 : true'), true);
});

test('a pattern may become a CEL rule with the same expression, but not with another', () => {
  const asRule = (pattern: string): readonly NamedOffer[] =>
    inputOffers('x', {
      'x-kubernetes-validations': [{ rule: `type(self) == int || self.matches(r'${pattern}')` }],
    });
  const before = inputOffers('x', { pattern: '^a\\.' });
  assert.deepEqual(compared(before, asRule('^a\\.')), []);
  assert.deepEqual(compared(before, asRule('^b')), ['x has the new rule pattern "^b"']);
});

test('a resource may not lose a version, a short name, a subresource or a field of its status', () => {
  const offersOf = (isFull: boolean, served = true): readonly NamedOffer[] => {
    const schema = {
      openAPIV3Schema: { properties: { status: { properties: isFull ? { ready: {} } : {} } } },
    };
    const versions = [{ name: 'v1', served, schema, subresources: isFull ? { scale: {} } : {} }];
    const names = { kind: 'K', plural: 'ks', shortNames: isFull ? ['k'] : [] };
    return offersOfDefinition(JSON.stringify({ spec: { scope: 'Namespaced', names, versions } }));
  };
  const lost = [
    'resource v1/K has lost k',
    'resource v1/K has lost scale',
    'field v1/K.status.ready is gone',
  ];
  assert.deepEqual(compared(offersOf(true), offersOf(false)), lost);
  assert.deepEqual(compared(offersOf(false), offersOf(true)), []);
  assert.equal(compared(offersOf(false), offersOf(false, false))[0], 'resource v1/K is gone');
});

test('a command may not lose an alias, a short flag, a value or a choice, nor need more', () => {
  const positive = (text: string): string => {
    if (text === '-1') throw new InvalidArgumentError('negative');
    return text;
  };
  const wide = new Command('c').alias('d').argument('[name...]').option('-n, --count <n>').option('--all');
  const narrow = new Command('c')
    .argument('<name>')
    .requiredOption('--count <n>', '', positive)
    .option('--all <yes>');
  wide.addOption(new Option('--form <form>').choices(['a', 'b']));
  narrow.addOption(new Option('--form <form>').choices(['a']));
  const found = compared(offersOfCommand('c', wide), offersOfCommand('c', narrow));
  assert.deepEqual(
    found.map((text) => text.replace(/, 1, .*/, '')),
    [
      'command c has lost d',
      'command c has the new rule required --count',
      'command c has the new rule required argument 1',
      'flag c --count has lost -n',
      'flag c --count accepts only the values 0',
      'flag c --all has lost the form without a value',
      'flag c --form rejects the value b',
      'argument c 1 has lost several values',
    ],
  );
});

test('a setting may not get a smaller type, a smaller scope, or a rule outside its definition', () => {
  const wide = {
    name: 's',
    type: 'long',
    default: '1',
    importance: 'low',
    documentation: '',
    scope: 'cluster-wide',
  } as const;
  const offersOf = (definition: BrokerConfigDefinition, rejected?: string): readonly NamedOffer[] => [
    [
      's',
      offerOfSetting(
        definition,
        (text) => text !== rejected && !('problem' in parseConfigValue(definition, text)),
      ),
    ],
  ];
  assert.deepEqual(compared(offersOf(wide), offersOf({ ...wide, type: 'int' })), [
    's rejects "9223372036854775807"',
  ]);
  assert.deepEqual(compared(offersOf(wide), offersOf({ ...wide, scope: 'per-broker' })), [
    's has lost changes for all brokers',
  ]);
  assert.deepEqual(compared(offersOf(wide), offersOf(wide, '0')), ['s rejects "0"']);
  assert.deepEqual(compared(offersOf({ ...wide, type: 'int', scope: 'read-only' }), offersOf(wide)), []);
});

test('a route may not need a new parameter, nor leave out a field that it always returned', () => {
  const offersOf = (isStrict: boolean): readonly NamedOffer[] => {
    const parameters = [{ name: 'q', in: 'query', required: isStrict, schema: {} }];
    const responses = { 200: { content: { 'application/json': { schema: { $ref: '#/components/Body' } } } } };
    const components = { Body: { properties: { id: { type: 'string' } }, required: isStrict ? [] : ['id'] } };
    const document = { paths: { '/a': { get: { parameters, responses } } }, components };
    return offersOfOpenApi(document);
  };
  const expected = ['route GET /a has the new rule required q', 'route GET /a 200 has lost always id'];
  assert.deepEqual(compared(offersOf(false), offersOf(true)), expected);
  assert.deepEqual(compared(offersOf(true), offersOf(false)), []);
});

test('JSON output may get fields, but may not lose one or change its type', () => {
  const offersOf = (value: unknown): readonly NamedOffer[] => outputOffers('x', schemaOfSample(value));
  const before = offersOf([{ a: 1, b: null }, { c: [true] }]);
  assert.deepEqual(compared(before, offersOf([{ a: 2, b: 'x', c: [false], d: 1 }])), []);
  assert.deepEqual(compared(before, offersOf([{ a: '1', c: [true] }])), [
    'x[].a returns the new type string',
    'x[].b is gone',
  ]);
});

test('an API may not lose its oldest or its newest version', () => {
  const api = (minimum: number, maximum: number): readonly [string, Offer][] => [
    ['api', { bounds: { minimum, maximum } }],
  ];
  assert.deepEqual(compared(api(0, 5), api(1, 4)), ['api has minimum 1, was 0', 'api has maximum 4, was 5']);
  assert.deepEqual(compared(api(1, 4), api(0, 5)), []);
});

test('an exported function may take more and return more, but not less', () => {
  const offersOf = (options: string, result: string, rest = ''): readonly NamedOffer[] =>
    offersOfModule(
      'export m',
      `export interface Topic { ${options} }
       export interface Options { readonly topics?: Record<string, Topic> }
       export interface Cluster { ${result} }
       export function start(options: Options${rest}): Promise<Cluster> { return run(options); }`,
    );
  const before = offersOf('size?: number | string; name?: string', 'url: string; stop(): Promise<void>');
  const wider = offersOf(
    'size?: boolean | number | string; name?: string; more?: number',
    'url: string; stop(force?: boolean): Promise<void>; pid: number',
    ', signal?: AbortSignal',
  );
  assert.deepEqual(compared(before, wider), []);
  assert.deepEqual(
    compared(
      before,
      offersOf('size: number', 'url?: string | null; stop(force: boolean): void', ', id: number'),
    ),
    [
      'export m Topic has the new rule required size',
      'export m Topic.size rejects the type string',
      'export m Topic.name is gone',
      'export m Cluster.url returns the new type null',
      'export m Cluster.url returns the new type undefined',
      'export m Cluster.stop has the new rule required argument 1',
      'export m Cluster.stop returns the new type void',
      'export m start has the new rule required argument 2',
    ],
  );
});
