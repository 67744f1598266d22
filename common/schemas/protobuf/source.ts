/** Reads a Protobuf schema in either of its forms: the text of a file, or its descriptor in base64. */
import { checkSchemaSize } from '../check-result.ts';
import { SchemaError } from '../codec.ts';
import { readDescriptor } from './descriptor-reader.ts';
import { PartBudget, type ProtoFile } from './model.ts';
import { parseProto } from './parser.ts';

export function readSource(text: string, budget: PartBudget): ProtoFile {
  const trimmed = text.trim();
  if (trimmed === '') throw new SchemaError('the schema is empty');
  // Each statement of a text has a semicolon or a brace, which base64 does not have.
  if (!/^[\w+/-]+={0,2}$/.test(trimmed)) return parseProto(text.replace(/^\uFEFF/, ''), budget);
  try {
    return readDescriptor(Buffer.from(trimmed, 'base64'), budget);
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw new SchemaError(
      `the schema is no .proto text, and no valid descriptor in base64: ${error.message}`,
    );
  }
}

/** Returns the paths that a schema imports, each once. Throws SchemaError if the schema has a syntax error. */
export function protobufImports(text: string): readonly string[] {
  checkSchemaSize({ type: 'PROTOBUF', text, references: [] });
  return [...new Set(readSource(text, new PartBudget()).imports.map(({ path }) => path))];
}
