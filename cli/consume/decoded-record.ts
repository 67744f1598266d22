/** Decodes the key and the value of records for `consume`. A part that cannot be decoded stays as it is, and stderr gets the reason. */
import type { DecodedPart, SchemaRegistry } from '../../common/schemas/registry.ts';
import { printMessage } from '../terminal/failure.ts';
import type { PlacedRecord } from './record-format.ts';

const warningsMax = 100;

export function recordDecoder(registry: SchemaRegistry): (placed: PlacedRecord) => Promise<PlacedRecord> {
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
