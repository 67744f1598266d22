/** Reads a FileDescriptorProto, as Confluent's serializers for Python and JavaScript register it. The linker checks names and numbers. */
import { SchemaError } from '../codec.ts';
import {
  editionNumbers,
  labelNumbers,
  layout,
  namedTypeNumbers,
  nameOfNumber,
  visibilityNumbers,
} from './descriptor-layout.ts';
import { unescaped, word } from './literals.ts';
import {
  type FieldLabel,
  fieldNumberMax,
  nestingMax,
  newElement,
  newEnum,
  newField,
  newFile,
  newMessage,
  type NumberRange,
  type OptionValue,
  type PartBudget,
  type ProtoElement,
  type ProtoEnum,
  type ProtoField,
  type ProtoFile,
  type ProtoImport,
  type ProtoMessage,
  type ProtoService,
  type ProtoSyntax,
  scalarTypes,
} from './model.ts';
import { varintOf, type WireField, WireReader, wireTypes } from './wire.ts';

const scalarNames = new Map([...scalarTypes].map(([name, number]) => [number, name]));
const textOf = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString();
const int32Of = (bytes: Uint8Array): number =>
  bytes.length === 1 ? bytes[0]! : Number(BigInt.asIntN(32, varintOf(bytes)));
/** A descriptor has at most about ten of its own fields for each part that a text has. */
const fieldsPerPart = 10;

/** One message of a descriptor, with its fields by number. */
class DescriptorPart {
  readonly #fields = new Map<number, WireField[]>();
  readonly #budget: PartBudget;

  constructor(bytes: Uint8Array, budget: PartBudget) {
    this.#budget = budget;
    const reader = new WireReader(bytes);
    budget.spend();
    for (let count = 1; !reader.isAtEnd; count++) {
      if (count % fieldsPerPart === 0) budget.spend();
      const field = reader.field();
      const known = this.#fields.get(field.number);
      if (known === undefined) this.#fields.set(field.number, [field]);
      else known.push(field);
    }
  }

  bytes(number: number): Uint8Array[] {
    return (this.#fields.get(number) ?? []).map(({ wireType, bytes }) => {
      if (wireType !== wireTypes.sized) throw new SchemaError(`its field ${number} has the wrong type`);
      return bytes;
    });
  }

  texts(number: number): string[] {
    return this.bytes(number).map(textOf);
  }

  text(number: number): string | undefined {
    return this.texts(number).at(-1);
  }

  integers(number: number): number[] {
    return (this.#fields.get(number) ?? []).flatMap(({ wireType, bytes }) => {
      if (wireType === wireTypes.varint) return [int32Of(bytes)];
      const packed: number[] = [];
      for (const reader = new WireReader(bytes); !reader.isAtEnd; this.#budget.spend())
        packed.push(int32Of(reader.value(wireTypes.varint)));
      return packed;
    });
  }

  integer(number: number): number | undefined {
    return this.integers(number).at(-1);
  }

  parts(number: number): DescriptorPart[] {
    return this.bytes(number).map((bytes) => new DescriptorPart(bytes, this.#budget));
  }

  element(numbers: { readonly name?: number; readonly options: number }): ProtoElement {
    const name = numbers.name === undefined ? '' : (this.text(numbers.name) ?? '');
    return { ...newElement(name, undefined), optionBytes: Buffer.concat(this.bytes(numbers.options)) };
  }
}

function readLabel(part: DescriptorPart, syntax: ProtoSyntax, isInOneof: boolean): FieldLabel | undefined {
  const label = nameOfNumber(labelNumbers, part.integer(layout.field.label)) ?? 'optional';
  if (label !== 'optional') return label;
  if (syntax === 'proto2') return isInOneof ? undefined : label;
  return syntax === 'proto3' && part.integer(layout.field.proto3Optional) === 1 ? label : undefined;
}

function readDefault(part: DescriptorPart, typeName: string): OptionValue | undefined {
  const bytes = part.bytes(layout.field.defaultValue).at(-1);
  if (bytes === undefined) return undefined;
  if (typeName === 'string') return { kind: 'string', bytes };
  return typeName === 'bytes' ? { kind: 'string', bytes: unescaped(textOf(bytes)) } : word(textOf(bytes));
}

function readField(part: DescriptorPart, syntax: ProtoSyntax, oneofs: readonly ProtoElement[]): ProtoField {
  const element = part.element(layout.field);
  const type = part.integer(layout.field.type);
  const typeName = scalarNames.get(type ?? 0) ?? part.text(layout.field.typeName) ?? '';
  // proto3 puts each optional field into a oneof of its own, which the text does not have.
  const isOptional = part.integer(layout.field.proto3Optional) === 1;
  const oneofIndex = isOptional ? undefined : part.integer(layout.field.oneofIndex);
  const oneof = oneofIndex === undefined ? undefined : oneofs[oneofIndex];
  if (oneofIndex !== undefined && oneof === undefined)
    throw new SchemaError(`the field ${element.name} belongs to a oneof that does not exist`);
  return {
    ...newField(element, part.integer(layout.field.number) ?? 0, typeName),
    label: readLabel(part, syntax, oneof !== undefined),
    isGroup: type === namedTypeNumbers.group && syntax === 'proto2',
    oneof,
    jsonName: part.text(layout.field.jsonName),
    defaultValue: readDefault(part, typeName),
  };
}

const readExtension = (part: DescriptorPart, syntax: ProtoSyntax): ProtoField => ({
  ...readField(part, syntax, []),
  extendeeName: part.text(layout.field.extendee) ?? '',
});

/** The range of an enum includes its end. */
const readEnumRange = (part: DescriptorPart): NumberRange => ({
  first: part.integer(layout.range.start) ?? 0,
  last: part.integer(layout.range.end) ?? 0,
});

function readFieldRange(part: DescriptorPart): NumberRange {
  const { first, last } = readEnumRange(part);
  return { first, last: Math.min(last - 1, fieldNumberMax) };
}

const readEnum = (part: DescriptorPart): ProtoEnum => ({
  ...newEnum(part.element(layout.enum)),
  visibility: nameOfNumber(visibilityNumbers, part.integer(layout.enum.visibility)),
  values: part.parts(layout.enum.value).map((value) => ({
    ...value.element(layout.enumValue),
    number: value.integer(layout.enumValue.number) ?? 0,
  })),
  reservedRanges: part.parts(layout.enum.reservedRange).map(readEnumRange),
  reservedNames: part.texts(layout.enum.reservedName),
});

function readMessage(part: DescriptorPart, syntax: ProtoSyntax, depth: number): ProtoMessage {
  // The entry of a map may be one level deeper than the messages of a text. The linker checks the exact depth.
  if (depth > nestingMax + 1) throw new SchemaError(`the messages exceed the depth of ${nestingMax} levels`);
  const numbers = layout.message;
  const oneofs = part.parts(numbers.oneof).map((oneof) => oneof.element(layout.oneof));
  const fields = part.parts(numbers.field).map((field) => readField(field, syntax, oneofs));
  return {
    ...newMessage(part.element(numbers)),
    visibility: nameOfNumber(visibilityNumbers, part.integer(numbers.visibility)),
    fields,
    oneofs: [...new Set(fields.flatMap(({ oneof }) => oneof ?? []))],
    messages: part.parts(numbers.message).map((nested) => readMessage(nested, syntax, depth + 1)),
    enums: part.parts(numbers.enum).map(readEnum),
    extensions: part.parts(numbers.extension).map((field) => readExtension(field, syntax)),
    extensionRanges: part.parts(numbers.extensionRange).map((range) => ({
      ...range.element(layout.range),
      ...readFieldRange(range),
    })),
    reservedRanges: part.parts(numbers.reservedRange).map(readFieldRange),
    reservedNames: part.texts(numbers.reservedName),
  };
}

function readService(part: DescriptorPart): ProtoService {
  const numbers = layout.method;
  const methods = part.parts(layout.service.method).map((method) => ({
    ...method.element(numbers),
    input: {
      typeName: method.text(numbers.input) ?? '',
      isStream: method.integer(numbers.inputStream) === 1,
    },
    output: {
      typeName: method.text(numbers.output) ?? '',
      isStream: method.integer(numbers.outputStream) === 1,
    },
  }));
  return { ...part.element(layout.service), methods };
}

function readSyntax(part: DescriptorPart): ProtoSyntax {
  const syntax = part.text(layout.file.syntax) ?? '';
  if (syntax === '' || syntax === 'proto2') return 'proto2';
  if (syntax === 'proto3') return syntax;
  const edition = nameOfNumber(editionNumbers, part.integer(layout.file.edition));
  if (syntax === 'editions' && edition !== undefined) return edition;
  throw new SchemaError('its syntax or edition is unknown');
}

function readImports(part: DescriptorPart): ProtoImport[] {
  const modifiers = new Map<number, ProtoImport['modifier']>();
  for (const index of part.integers(layout.file.weakDependency)) modifiers.set(index, 'weak');
  for (const index of part.integers(layout.file.publicDependency)) modifiers.set(index, 'public');
  return [
    ...part
      .texts(layout.file.dependency)
      .map((path, index) => ({ path, modifier: modifiers.get(index), at: undefined })),
    ...part
      .texts(layout.file.optionDependency)
      .map((path) => ({ path, modifier: 'option' as const, at: undefined })),
  ];
}

export function readDescriptor(bytes: Uint8Array, budget: PartBudget): ProtoFile {
  if (bytes.length === 0) throw new SchemaError('it is empty');
  const part = new DescriptorPart(bytes, budget);
  const numbers = layout.file;
  const syntax = readSyntax(part);
  return {
    ...newFile(undefined, syntax),
    ...part.element({ options: numbers.options }),
    fullName: part.text(numbers.package) ?? '',
    imports: readImports(part),
    messages: part.parts(numbers.message).map((message) => readMessage(message, syntax, 1)),
    enums: part.parts(numbers.enum).map(readEnum),
    services: part.parts(numbers.service).map(readService),
    extensions: part.parts(numbers.extension).map((field) => readExtension(field, syntax)),
  };
}
