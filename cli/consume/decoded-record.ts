/** Decodes the key and the value of records for `consume`. A part that cannot be decoded stays as it is, and stderr gets the reason. */
import type { DecodedPart, SchemaRegistry } from '../../common/schemas/registry.ts';
import { printMessage } from '../terminal/failure.ts';
import type { PlacedRecord } from './record-format.ts';

const warningsMax = 100;

function decoderWith(registry: SchemaRegistry): (placed: PlacedRecord) => Promise<PlacedRecord> {
  const reasons = new Set<string>();
  const decode = async (
    { topic, partition, record }: PlacedRecord,
    part: 'key' | 'value',
  ): Promise<DecodedPart> => {
    const result = await registry.decode(record[part], { topic, part, headers: record.headers });
    // A registry that is down gives the same reason for each record.
    if (result.kind === 'failed' && !reasons.has(result.reason) && reasons.size < warningsMax) {
      reasons.add(result.reason);
      printMessage(
        `${topic}-${partition}, offset ${record.offset}: the ${part} is printed as bytes: ${result.reason}`,
      );
      if (reasons.size === warningsMax)
        printMessage('further reasons are only in the output of --format json');
    }
    return result;
  };
  return async (placed) => ({
    ...placed,
    decoded: { key: await decode(placed, 'key'), value: await decode(placed, 'value') },
  });
}

/** A quick test for Confluent's wire format, which needs none of the code of schemas. */
const mayHaveSchema = ({ record: { key, value, headers } }: PlacedRecord): boolean =>
  key?.[0] === 0 || value?.[0] === 0 || headers.some((header) => header.key.endsWith('_schema_id'));

/** Returns undefined for a record that stays as it is. Such a record costs no promise. */
export type RecordDecoder = (placed: PlacedRecord) => Promise<PlacedRecord> | undefined;

export function recordDecoder(open: (() => Promise<SchemaRegistry | undefined>) | undefined): RecordDecoder {
  let decode: RecordDecoder = async (placed) => {
    const registry = await open?.().catch((error: unknown) => {
      // For example, the registry of the brokers cannot be used with these settings. That must not end the read.
      if (!(error instanceof Error && error.name === 'SchemaError')) throw error;
      printMessage(`records with a schema are printed as bytes: ${error.message}`);
      return undefined;
    });
    decode = registry === undefined ? () => undefined : decoderWith(registry);
    return decode(placed) ?? placed;
  };
  return (placed) => (mayHaveSchema(placed) ? decode(placed) : undefined);
}
