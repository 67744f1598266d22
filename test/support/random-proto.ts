// Generates valid .proto files with much of the language: nested and shadowed names, maps, groups, oneofs, defaults, options and services.

import type { Prng } from '../../common/base/prng.ts';

/** Each generated file imports this file, as `options.proto`. It defines custom options. */
export const optionsProto = `syntax = "proto2"; package custom; import "google/protobuf/descriptor.proto";
  enum Level { LOW = 1; HIGH = -2; }
  message Rule {
    optional sint64 min = 1; optional float ratio = 2; repeated fixed32 codes = 3 [packed = true]; optional Rule inner = 4;
    optional Level level = 5; optional bytes raw = 6; map<string, uint64> limits = 7; optional double big = 8;
    optional group Extra = 9 { optional sfixed64 n = 1; } extensions 100 to max;
  }
  extend Rule { optional bool strict = 100; }
  extend google.protobuf.FieldOptions { optional Rule rule = 5000; repeated string label = 5001; }
  extend google.protobuf.MessageOptions { optional int32 rank = 5000; }
  extend google.protobuf.EnumValueOptions { optional Level level = 5000; }
  extend google.protobuf.MethodOptions { optional Rule method_rule = 5000; }
  extend google.protobuf.OneofOptions { optional bool needed = 5000; }`;

/** Literals for the default of each scalar type. */
const defaults: Readonly<Record<string, readonly string[]>> = {
  int32: ['-2147483648', '0x7f', '017'],
  int64: ['-9223372036854775808'],
  uint32: ['4294967295'],
  uint64: ['18446744073709551615'],
  sint32: ['-1'],
  sint64: ['0'],
  fixed32: ['1'],
  fixed64: ['0xFFFFFFFFFFFFFFFF'],
  sfixed32: ['-7'],
  sfixed64: ['-0x10'],
  bool: ['true', 'false'],
  string: ['""', String.raw`'a"\n' "\u00f1\x41\101é😀"`],
  float: ['0.1', '-inf', '1e10', '3'],
  double: ['nan', '.5', '1.', '-1.25E-7', '1e300'],
  bytes: [String.raw`"\0\377'\\"`],
};
const scalars = Object.keys(defaults);

const fieldOptions = [
  ['deprecated = true'],
  ['(custom.label) = "b"', '(.custom.label) = "a"'],
  ['(custom.rule).min = -5', '(custom.rule).inner.level = HIGH', '(custom.rule).(custom.strict) = true'],
  [
    '(custom.rule) = { codes: [1, 2] codes: 3; ratio: 0.1, raw: "\\xff" inner < big: -1e100 > extra { n: -1 } }',
  ],
  [
    '(custom.rule) = { limits { key: "z" value: 18446744073709551615 } limits: [{ key: "a", value: 1 }] [custom.strict]: f }',
  ],
  [
    '(confluent.field_meta) = { tags: ["PII"], params: [{ value: "2", key: "scale" }, { key: "precision", value: "" }], doc: "" }',
  ],
];

interface TypePlan {
  readonly name: string;
  readonly fullName: string;
  readonly isEnum: boolean;
  readonly nested: readonly TypePlan[];
}

class ProtoGenerator {
  readonly #random: Prng;
  readonly #syntax: string;
  readonly #types: TypePlan[] = [];
  #names = 0;

  constructor(random: Prng) {
    this.#random = random;
    this.#syntax = random.pick(['proto2', 'proto3', 'proto3', '2023']);
  }

  file(packageName: string): string {
    const random = this.#random;
    const plans = this.#plan(packageName, 0);
    const imports = ['options', 'confluent/meta', 'google/protobuf/timestamp', 'google/protobuf/struct'];
    const statements = [
      `package ${packageName};`,
      ...imports.map((name) => `import ${random.chance(0.1) ? 'public ' : ''}"${name}.proto";`),
      ...this.#some([
        'option java_package = "a.b";',
        'option optimize_for = SPEED;',
        'option go_package = "x/y";',
      ]),
      ...(this.#syntax === '2023' ? this.#some(['option features.utf8_validation = NONE;']) : []),
      ...plans.map((plan) => this.#type(plan)),
      ...this.#some([this.#service()]),
    ];
    const head = this.#syntax === '2023' ? 'edition = "2023";' : `syntax = '${this.#syntax}';`;
    return [head, ...random.shuffle(statements)].join(random.pick(['\n', ' /* c */ ', ' // c\r\n']));
  }

  #some<Item>(items: readonly Item[]): Item[] {
    return items.filter(() => this.#random.chance(0.35));
  }

  /** Few names are in use, so that inner types hide outer ones and packages. */
  #plan(scope: string, depth: number): TypePlan[] {
    const names = depth > 2 ? [] : this.#some(['A', 'B', 'E', 'google', 'value']);
    return (depth === 0 ? ['Main', ...names] : names).map((name) => {
      const fullName = `${scope}.${name}`;
      const isEnum = name === 'E';
      const plan = { name, fullName, isEnum, nested: isEnum ? [] : this.#plan(fullName, depth + 1) };
      this.#types.push(plan);
      return plan;
    });
  }

  #type({ name, isEnum, nested }: TypePlan): string {
    const random = this.#random;
    if (isEnum) {
      const values = this.#some([
        'LAST = 9 [(custom.level) = LOW];',
        'MINUS = -1;',
        'reserved 20 to max, -5;',
      ]);
      return `enum ${name} { ZERO = 0; ${values.join(' ')} }`;
    }
    const numbers = random.shuffle([1, 2, 3, 4, 5, 6, 7, 8, 300, 536_870_911]);
    const oneof = `oneof choice { ${this.#some(['option (custom.needed) = true;']).join('')}
      ${this.#field(numbers.pop()!, true)} ${this.#field(numbers.pop()!, true)} }`;
    const extensions = `extensions 100 to 199, 250; extend .${this.#types.find((type) => type.nested === nested)!.fullName} { ${this.#syntax === 'proto2' ? 'optional' : ''} int32 more = 100; }`;
    const statements = [
      ...this.#some(numbers).map((number) => this.#field(number, false)),
      ...nested.map((plan) => this.#type(plan)),
      ...this.#some([
        oneof,
        'reserved 12, 20 to 30, 13;',
        'option (custom.rank) = -3;',
        'option deprecated = true;',
      ]),
      ...this.#some([this.#syntax === '2023' ? 'reserved old, gone;' : 'reserved "old", "gone";']),
      ...(this.#syntax === 'proto3' ? [] : this.#some([extensions])),
    ];
    return `message ${name} { ${random.shuffle(statements).join('\n')} }`;
  }

  #typeName(): string {
    const random = this.#random;
    if (random.chance(0.6)) return random.pick(scalars);
    if (random.chance(0.2)) return random.pick(['.google.protobuf.Timestamp', '.google.protobuf.Value']);
    return `.${random.pick(this.#types).fullName}`;
  }

  #field(number: number, isInOneof: boolean): string {
    const random = this.#random;
    const isProto2 = this.#syntax === 'proto2';
    const id = this.#names++;
    const name = random.pick([`f${id}`, `my_field_${id}`, `_a__b${id}_`, `camelCase${id}`]);
    const options = random.chance(0.3) ? [...random.pick(fieldOptions)] : [];
    if (random.chance(0.1)) options.push(`json_name = "json ${id}"`);
    const tail = (): string => `= ${number}${options.length > 0 ? ` [${options.join(', ')}]` : ''}`;
    const type = this.#typeName();
    if (!isInOneof && random.chance(0.2))
      return `map<${random.pick(['string', 'sint64', 'bool'])}, ${type}> ${name} ${tail()};`;
    const labels = { proto2: ['optional', 'required'], proto3: ['', 'optional'] }[this.#syntax] ?? [''];
    const label = isInOneof ? '' : random.pick([...labels, 'repeated']);
    if (isProto2 && random.chance(0.15))
      return `${label} group Part${id} ${tail()} { optional int32 n = 1; }`;
    if (label !== 'repeated' && this.#syntax !== 'proto3' && type in defaults && random.chance(0.5))
      options.push(`default = ${random.pick(defaults[type]!)}`);
    if (label === 'repeated' && /^(?:s?int|fixed)/.test(type))
      options.push(
        this.#syntax === '2023' ? 'features.repeated_field_encoding = EXPANDED' : `packed = ${isProto2}`,
      );
    return `${label} ${type} ${name} ${tail()};`;
  }

  #service(): string {
    return `service Orders { option deprecated = true; rpc Get (Main) returns (stream Main);
      rpc Put (stream .google.protobuf.Timestamp) returns (Main) { option (custom.method_rule).min = 1; } }`;
  }
}

export function randomProto(random: Prng, packageName: string): string {
  return new ProtoGenerator(random).file(packageName);
}
