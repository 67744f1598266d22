/** The numbers of the fields and values of google/protobuf/descriptor.proto. The reader and the writer of descriptors share them. */

export const layout = {
  file: {
    name: 1,
    package: 2,
    dependency: 3,
    message: 4,
    enum: 5,
    service: 6,
    extension: 7,
    options: 8,
    publicDependency: 10,
    weakDependency: 11,
    syntax: 12,
    edition: 14,
    optionDependency: 15,
  },
  message: {
    name: 1,
    field: 2,
    message: 3,
    enum: 4,
    extensionRange: 5,
    extension: 6,
    options: 7,
    oneof: 8,
    reservedRange: 9,
    reservedName: 10,
    visibility: 11,
  },
  field: {
    name: 1,
    extendee: 2,
    number: 3,
    label: 4,
    type: 5,
    typeName: 6,
    defaultValue: 7,
    options: 8,
    oneofIndex: 9,
    jsonName: 10,
    proto3Optional: 17,
  },
  oneof: { name: 1, options: 2 },
  range: { start: 1, end: 2, options: 3 },
  enum: { name: 1, value: 2, options: 3, reservedRange: 4, reservedName: 5, visibility: 6 },
  enumValue: { name: 1, number: 2, options: 3 },
  service: { name: 1, method: 2, options: 3 },
  method: { name: 1, input: 2, output: 3, options: 4, inputStream: 5, outputStream: 6 },
} as const;

export const labelNumbers = { optional: 1, required: 2, repeated: 3 } as const;
export const namedTypeNumbers = { group: 10, message: 11, enum: 14 } as const;
export const visibilityNumbers = { local: 1, export: 2 } as const;
export const editionNumbers = { '2023': 1000, '2024': 1001, '2026': 1002 } as const;

/** Returns the name that one of the tables above gives a number. */
export function nameOfNumber<Name extends string>(
  table: Readonly<Record<Name, number>>,
  number: number | undefined,
): Name | undefined {
  return (Object.keys(table) as Name[]).find((name) => table[name] === number);
}
