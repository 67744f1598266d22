/** Writes a linked Protobuf file as the FileDescriptorProto that protoc makes of it. */
import {
  editionNumbers,
  labelNumbers,
  layout,
  namedTypeNumbers,
  visibilityNumbers,
} from './descriptor-layout.ts';
import { escapedBytes } from './literals.ts';
import {
  defaultJsonName,
  type NamedType,
  type NumberRange,
  type ProtoElement,
  type ProtoEnum,
  type ProtoField,
  type ProtoFile,
  type ProtoMessage,
  type ProtoService,
  scalarTypes,
} from './model.ts';
import { fieldBytes, varintBytes, wireTypes } from './wire.ts';

type PartValue = string | number | Uint8Array;

/** Encodes one message of a descriptor. The layout has its fields in the order of their numbers. */
function partOf<Name extends string>(
  numbers: Readonly<Record<Name, number>>,
  values: Readonly<Partial<Record<NoInfer<Name>, PartValue | PartValue[] | undefined>>>,
): Uint8Array {
  const fields = (Object.keys(numbers) as Name[]).flatMap((name) => {
    const items: PartValue[] = [values[name] ?? []].flat();
    const number = numbers[name];
    return items.map((item) =>
      typeof item === 'number'
        ? fieldBytes({ number, wireType: wireTypes.varint, bytes: varintBytes(item) })
        : fieldBytes({
            number,
            wireType: wireTypes.sized,
            bytes: typeof item === 'string' ? Buffer.from(item) : item,
          }),
    );
  });
  return Buffer.concat(fields);
}

const commonOf = ({
  name,
  optionBytes,
}: ProtoElement): { name: string; options: Uint8Array | undefined } => ({
  name,
  options: optionBytes.length === 0 ? undefined : optionBytes,
});

const flag = (isSet: boolean): 1 | undefined => (isSet ? 1 : undefined);
const pathOf = (type: NamedType | undefined): string | undefined =>
  type === undefined ? undefined : `.${type.fullName}`;
const visibilityOf = ({ visibility }: NamedType): number | undefined =>
  visibility === undefined ? undefined : visibilityNumbers[visibility];

function defaultOf({ defaultValue, typeName }: ProtoField): PartValue | undefined {
  if (defaultValue?.kind === 'word') return defaultValue.text;
  if (defaultValue?.kind !== 'string') return undefined;
  return typeName === 'bytes' ? escapedBytes(defaultValue.bytes) : defaultValue.bytes;
}

function writeField(field: ProtoField, isProto3: boolean, oneofIndex?: number): Uint8Array {
  const { target, label } = field;
  return partOf(layout.field, {
    ...commonOf(field),
    extendee: pathOf(field.extendee),
    number: field.number,
    label: labelNumbers[label ?? 'optional'],
    type:
      target === undefined
        ? scalarTypes.get(field.typeName)
        : namedTypeNumbers[field.isGroup ? 'group' : target.kind],
    typeName: pathOf(target),
    defaultValue: defaultOf(field),
    oneofIndex,
    jsonName: field.jsonName ?? defaultJsonName(field.name),
    proto3Optional: flag(isProto3 && label === 'optional'),
  });
}

const writeEnum = (type: ProtoEnum): Uint8Array =>
  partOf(layout.enum, {
    ...commonOf(type),
    value: type.values.map((value) => partOf(layout.enumValue, { ...commonOf(value), number: value.number })),
    reservedRange: type.reservedRanges.map(({ first, last }) =>
      partOf(layout.range, { start: first, end: last }),
    ),
    reservedName: type.reservedNames,
    visibility: visibilityOf(type),
  });

const writeFieldRange = ({ first, last }: NumberRange, options?: Uint8Array): Uint8Array =>
  partOf(layout.range, { start: first, end: last + 1, options });

function writeMessage(message: ProtoMessage, isProto3: boolean): Uint8Array {
  const oneofs = message.oneofs.map((oneof) => partOf(layout.oneof, commonOf(oneof)));
  const oneofIndexes = new Map(message.oneofs.map((oneof, index) => [oneof, index]));
  // Each optional field of proto3 gets a oneof of its own, after the real ones, and with a name that is still free.
  const taken = new Set([...message.fields, ...message.oneofs].map(({ name }) => name));
  for (const field of message.fields) {
    if (!isProto3 || field.label !== 'optional') continue;
    let name = field.name.startsWith('_') ? field.name : `_${field.name}`;
    while (taken.has(name)) name = `X${name}`;
    taken.add(name);
    oneofIndexes.set(field, oneofs.push(partOf(layout.oneof, { name })) - 1);
  }
  return partOf(layout.message, {
    ...commonOf(message),
    field: message.fields.map((field) => writeField(field, isProto3, oneofIndexes.get(field.oneof ?? field))),
    message: message.messages.map((nested) => writeMessage(nested, isProto3)),
    enum: message.enums.map(writeEnum),
    extensionRange: message.extensionRanges.map((range) => writeFieldRange(range, commonOf(range).options)),
    extension: message.extensions.map((field) => writeField(field, isProto3)),
    oneof: oneofs,
    reservedRange: message.reservedRanges.map((range) => writeFieldRange(range)),
    reservedName: message.reservedNames,
    visibility: visibilityOf(message),
  });
}

const writeService = (service: ProtoService): Uint8Array =>
  partOf(layout.service, {
    ...commonOf(service),
    method: service.methods.map((method) =>
      partOf(layout.method, {
        ...commonOf(method),
        input: pathOf(method.input.target),
        output: pathOf(method.output.target),
        inputStream: flag(method.input.isStream),
        outputStream: flag(method.output.isStream),
      }),
    ),
  });

export function writeDescriptor(file: ProtoFile): Uint8Array {
  const { syntax } = file;
  const isProto3 = syntax === 'proto3';
  const imports = file.imports.filter(({ modifier }) => modifier !== 'option');
  const indexesOf = (kind: string): number[] =>
    imports.flatMap(({ modifier }, index) => (modifier === kind ? index : []));
  const edition = syntax === 'proto2' || syntax === 'proto3' ? undefined : editionNumbers[syntax];
  const syntaxName = isProto3 ? syntax : undefined;
  return partOf(layout.file, {
    ...commonOf(file),
    // A schema has no name of a file. Confluent's registry gives this one, and its clients replace it.
    name: 'default',
    package: file.fullName === '' ? undefined : file.fullName,
    dependency: imports.map(({ path }) => path),
    message: file.messages.map((message) => writeMessage(message, isProto3)),
    enum: file.enums.map(writeEnum),
    service: file.services.map(writeService),
    extension: file.extensions.map((field) => writeField(field, isProto3)),
    publicDependency: indexesOf('public'),
    weakDependency: indexesOf('weak'),
    syntax: edition === undefined ? syntaxName : 'editions',
    edition,
    optionDependency: file.imports.filter(({ modifier }) => modifier === 'option').map(({ path }) => path),
  });
}
