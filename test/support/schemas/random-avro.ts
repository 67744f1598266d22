/** Generates Avro schemas, and changes of them. Most are valid. The others have one of the mistakes that people make. */
import type { Prng } from '../../../common/base/prng.ts';
import type { SchemaSource } from '../../../common/port/schema-checks.ts';

export interface AvroCase {
  readonly references: readonly SchemaSource[];
  readonly old: string;
  readonly proposed: string;
}

type Draft = Record<string, unknown>;

/** A type, with a value that is valid as its default. Some types have none. */
interface TypeDraft {
  readonly json: unknown;
  readonly branch: string;
  readonly value?: unknown;
}

/** Stands for JSON text that JSON.stringify would spell in another way. */
const raw = (text: string): string => `<raw ${Buffer.from(text).toString('hex')}>`;

const doubles = '1 1.0 1.50 -0.0 -0 1e3 0.001 0.0001 1.0E7 9999999.5 0.1 12345678901234 2.5e-10'
  .split(' ')
  .map(raw);
const strings = ['', 'a', 'é "quoted" \\u00e9 / \n\t\u001f\u007f', '😀', '// no comment /*'];
const values: Readonly<Record<string, readonly unknown[]>> = {
  null: [null],
  boolean: [true, false],
  int: [0, -1, 2147483647, -2147483648],
  long: [7, raw('9007199254740993'), raw('-9223372036854775808')],
  float: doubles,
  double: doubles,
  bytes: ['', '\u00ff\u0000'],
  string: strings,
};
const primitiveNames = Object.keys(values);
const anyValues = [
  ...Object.values(values).flat(),
  2147483648,
  'NaN',
  '1.5',
  [],
  [1, 'a'],
  {},
  raw('{"z":1,"10":{"b":2.50,"a":null},"2":[],"z":2,"__proto__":3}'),
];
const logicalTypes: Readonly<Record<string, Draft>> = {
  int: { logicalType: 'date' },
  long: { logicalType: 'timestamp-millis' },
  string: { logicalType: 'uuid' },
  bytes: { scale: 2, logicalType: 'decimal', precision: 9 },
};
const namespaces = ['shop', 'shop.eu', 'other', ''];
const oddNames = ['a-b', '1a', '', 'é', 'a b', 'a.b', 'a..b', 'int', 'x.int', 'record', '_'];

class AvroDrafts {
  readonly #random: Prng;
  /** The named types that a later type may use. */
  readonly #usable: TypeDraft[] = [];
  /** The objects that `change` can choose. */
  #definitions: Draft[] = [];
  #fields: Draft[] = [];
  #count = 0;

  constructor(random: Prng) {
    this.#random = random;
  }

  /** Begins another text. It may use the types of the earlier ones, which no longer change. */
  top(): unknown {
    this.#definitions = [];
    this.#fields = [];
    return (this.#random.chance(0.8) ? this.#record('', 3) : this.#type('', 3)).json;
  }

  #type(namespace: string, depth: number): TypeDraft {
    const random = this.#random;
    const choice = random.below(depth > 0 ? 14 : 8);
    if (choice === 5 && this.#usable.length > 0) {
      const used = random.pick(this.#usable);
      const isNear = used.branch.replace(/\.\w+$/, '') === namespace && random.chance(0.5);
      return isNear ? { ...used, json: used.branch.slice(namespace.length + 1) } : used;
    }
    if (choice === 6) {
      const symbols = ['A', 'B', 'C'].slice(0, random.between(1, 3));
      const more = random.chance(0.3) ? { default: 'A' } : {};
      return this.#named(namespace, { type: 'enum', symbols, ...more }, 'A');
    }
    if (choice === 7) return this.#named(namespace, { type: 'fixed', size: random.pick([0, 2, 16]) }, 'ab');
    if (choice === 8 || choice === 9)
      return this.#collection(choice === 8 ? 'array' : 'map', namespace, depth);
    if (choice === 10 || choice === 11) return this.#union(namespace, depth);
    if (choice > 11) return this.#record(namespace, depth - 1);
    const name = random.pick(primitiveNames);
    const logical = random.chance(0.5) ? logicalTypes[name] : {};
    const json = random.chance(0.7) ? name : this.#decorated({ type: name, ...logical });
    return { json, branch: name, value: random.pick(values[name]!) };
  }

  #collection(kind: 'array' | 'map', namespace: string, depth: number): TypeDraft {
    const { json, value } = this.#type(namespace, depth - 1);
    const items = value === undefined ? [] : [value, value];
    return {
      json: this.#decorated({ type: kind, [kind === 'array' ? 'items' : 'values']: json }),
      branch: kind,
      value: kind === 'array' ? items : Object.fromEntries(items.map((item, at) => ['yx'[at], item])),
    };
  }

  #union(namespace: string, depth: number): TypeDraft {
    const branches: TypeDraft[] = this.#random.chance(0.6)
      ? [{ json: 'null', branch: 'null', value: null }]
      : [];
    for (let left = this.#random.between(1, 3); left > 0; left--) {
      const usable = this.#usable.length;
      const next = this.#type(namespace, depth - 1);
      if (next.branch === 'union' || branches.some(({ branch }) => branch === next.branch))
        this.#usable.length = usable;
      else branches.push(next);
    }
    const value = branches.length === 0 ? undefined : this.#random.pick(branches).value;
    return { json: branches.map(({ json }) => json), branch: 'union', value };
  }

  #named(outer: string, body: Draft, value?: unknown): TypeDraft {
    const random = this.#random;
    const short = `T${this.#count++}`;
    const namespace = random.chance(0.6) ? outer : random.pick(namespaces);
    const branch = namespace === '' ? short : `${namespace}.${short}`;
    const spellings: Draft[] = [{ name: short, namespace }];
    if (namespace === outer) spellings.push({ name: short });
    if (namespace !== '') spellings.push({ name: branch }, { name: branch, namespace: 'ignored' });
    const aliases = random.chance(0.15) ? { aliases: ['Z', 'shop.Y', 'other.X', 'Z'] } : {};
    const json = this.#decorated({ ...body, ...random.pick(spellings), ...aliases });
    this.#definitions.push(json);
    // Java finds a record without a namespace only after its end, so `#record` adds that one later.
    if (namespace !== '' || body['fields'] === undefined) this.#usable.push({ json: branch, branch, value });
    return { json, branch, value };
  }

  #record(outer: string, depth: number): TypeDraft {
    const fields: Draft[] = [];
    const { json, branch } = this.#named(outer, {
      type: this.#random.chance(0.05) ? 'error' : 'record',
      fields,
    });
    const namespace = branch.replace(/\.?\w+$/, '');
    const value: Draft = {};
    for (let left = this.#random.below(5); left > 0; left--) {
      const type = this.#type(namespace, depth);
      const field = this.#field(type);
      fields.push(field);
      value[field['name'] as string] = type.value;
    }
    const hasValue = Object.values(value).every((one) => one !== undefined);
    if (namespace === '') this.#usable.push({ json: branch, branch });
    return { json, branch, value: hasValue ? value : undefined };
  }

  #field({ json, value }: TypeDraft): Draft {
    const random = this.#random;
    const field = this.#decorated({
      name: `f${this.#count++}`,
      type: json,
      default: random.chance(0.4) ? value : undefined,
      order: random.chance(0.1) ? random.pick(['ascending', 'descending', 'IGNORE']) : undefined,
      aliases: random.chance(0.1) ? ['z', 'y', 'z'] : undefined,
    });
    this.#fields.push(field);
    return field;
  }

  /** Adds a doc and properties, and shuffles the keys. */
  #decorated(draft: Draft): Draft {
    const random = this.#random;
    const entries = Object.entries(draft);
    if (random.chance(0.15)) entries.push(['doc', random.pick(strings)]);
    for (const key of ['connect.name', 'x', 'size'])
      if (random.chance(0.07) && !(key in draft)) entries.push([key, random.pick(anyValues)]);
    return Object.fromEntries(random.shuffle(entries));
  }

  /** Changes the last text in place. */
  change(): void {
    const random = this.#random;
    if (this.#fields.length > 0 && random.chance(0.55)) this.#changeField(random.pick(this.#fields));
    else if (this.#definitions.length > 0) this.#changeDefinition(random.pick(this.#definitions));
  }

  #changeField(field: Draft): void {
    const random = this.#random;
    const { name, type } = field;
    const primitive = random.pick(primitiveNames);
    const branches: unknown[] = Array.isArray(type) ? type : [type];
    const changes: Draft[] = [
      { type: primitive, default: undefined },
      { type: primitive, default: undefined },
      { type: primitive, default: random.pick(anyValues) },
      { type: [...branches, primitive] },
      { type: branches.slice(1), default: undefined },
      { type: branches.at(-1), default: undefined },
      { type: branches.toReversed() },
      { type: { type: 'array', items: type }, default: undefined },
      { type: this.#usable.length === 0 ? 'Missing' : random.pick(this.#usable).branch, default: undefined },
      { name: 'renamed' },
      { name: 'renamed', aliases: [name] },
      { aliases: [random.pick(this.#fields)['name']] },
      { default: undefined },
      { default: random.pick(anyValues) },
      { name: random.pick(oddNames) },
      random.pick([
        { type: { type } },
        { type: [type, [primitive]] },
        { order: 'up' },
        { aliases: 'a' },
        { type: undefined },
      ]),
    ];
    Object.assign(field, random.pick(changes));
  }

  #changeDefinition(definition: Draft): void {
    const random = this.#random;
    const { name, fields } = definition;
    const changes: Draft[] = [
      { name: 'Renamed' },
      { name: 'Renamed', aliases: [name] },
      { namespace: random.pick(namespaces) },
      { [random.pick(['name', 'namespace'])]: random.pick(oddNames) },
      { aliases: [random.pick([...oddNames, '.Z'])] },
    ];
    if (Array.isArray(fields)) {
      const added = [...fields, this.#field(this.#type('', 1))];
      const repeated = { ...(fields[0] as Draft | undefined), name: 'copy' };
      changes.push(
        { fields: added },
        { fields: added },
        { fields: fields.slice(1) },
        { fields: fields.slice(0, -1) },
      );
      changes.push(
        { fields: fields.toReversed() },
        { fields: [...fields, repeated] },
        { fields: [...fields, ...fields] },
      );
    } else if (definition['type'] === 'enum') {
      const lists = [['A'], ['B', 'A'], ['A', 'B', 'C', 'D'], ['A', 'A'], ['A', random.pick(oddNames)], []];
      changes.push(...lists.map((symbols) => ({ symbols })), { default: random.pick(['A', 'Q', 1]) });
    } else changes.push(...[1, 2, 16, -1, '2', raw('2.0')].map((size) => ({ size })));
    Object.assign(definition, random.pick(changes));
  }
}

function textOf(json: unknown, random: Prng): string {
  const text = JSON.stringify(json, undefined, random.pick([0, 0, 2])).replace(
    /"<raw (\w+)>"/g,
    (_whole, hex: string) => Buffer.from(hex, 'hex').toString(),
  );
  return random.chance(0.2) ? `/* "a" */ ${text.replace('\n', ' // b\n')}\n` : text;
}

export function randomAvroCase(random: Prng): AvroCase {
  const drafts = new AvroDrafts(random);
  const references = Array.from({ length: random.pick([0, 0, 1, 2]) }, (_none, index) => ({
    name: `reference${index}`,
    text: textOf(drafts.top(), random),
  }));
  const json = drafts.top();
  const old = textOf(json, random);
  for (let left = random.pick([1, 1, 2]); left > 0; left--) drafts.change();
  return { references, old, proposed: textOf(json, random) };
}
