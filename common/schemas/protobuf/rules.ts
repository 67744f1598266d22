/** The rules of a registry for Protobuf. A schema is the text of a file, or its descriptor in base64. */
import type { SchemaRules } from '../codec.ts';
import { compareProtos } from './compatibility.ts';
import { writeDescriptor } from './descriptor-writer.ts';
import { type LinkedProto, linkProto, mainFileOf } from './linker.ts';
import { isMapEntry, type ProtoScope } from './model.ts';
import { printProto } from './printer.ts';

function countsMapEntries({ messages }: ProtoScope): boolean {
  const entryAt = messages.findIndex((message) => isMapEntry(message) && !message.isImplied);
  const lastOtherAt = messages.findLastIndex((message) => !isMapEntry(message));
  return (entryAt >= 0 && entryAt < lastOtherAt) || messages.some(countsMapEntries);
}

export const protobufRules: SchemaRules<LinkedProto> = {
  parse: (text, references) => linkProto(text, references, 'registry'),
  forms: (schema) => ({
    canonical: printProto(schema, 'canonical'),
    normalized: printProto(schema, 'normalized'),
    ...(schema.file.text !== undefined && countsMapEntries(schema.file) && { countsMapEntries: true }),
    name: mainFileOf(schema).messages[0]?.fullName,
    ...(schema.defect !== undefined && { defect: schema.defect }),
    ...(schema.missingImport !== undefined && { minorDefect: schema.missingImport }),
  }),
  format(schema, format) {
    if (format === 'serialized') return Buffer.from(writeDescriptor(schema.file)).toString('base64');
    return printProto(schema, format === 'resolved' ? 'canonical' : format);
  },
  compare: compareProtos,
};
