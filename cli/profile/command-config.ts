/** Reads the file of `--command-config`: a client.properties of Kafka. Java reads it as ISO 8859-1. */
import { readFile } from 'node:fs/promises';

import type { SecuritySettings } from '../../broker/base/security-protocol.ts';
import { parseJavaProperties, PropertiesError } from '../../broker/os/java-properties.ts';
import { UsageError } from '../terminal/failure.ts';

export async function readCommandConfig(path: string): Promise<SecuritySettings> {
  try {
    return new Map(Object.entries(parseJavaProperties(await readFile(path, 'latin1'))));
  } catch (error) {
    throw error instanceof PropertiesError ? new UsageError(`${path}: ${error.message}`) : error;
  }
}
