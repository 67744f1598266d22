/** Reads the file of `--command-config`: a client.properties of Kafka. */
import type { SecuritySettings } from '../../broker/base/security-protocol.ts';
import { parseJavaProperties, PropertiesError } from '../../broker/os/java-properties.ts';
import { readTextFile } from '../../broker/os/text-file.ts';
import { UsageError } from '../terminal/failure.ts';

export function readCommandConfig(path: string): SecuritySettings {
  try {
    return new Map(Object.entries(parseJavaProperties(readTextFile(path))));
  } catch (error) {
    throw error instanceof PropertiesError ? new UsageError(`${path}: ${error.message}`) : error;
  }
}
