// Reads the settings file as a tree: YAML 1.2 (which includes JSON) or Kafka's Java properties. This module does not interpret the
// keys. A file is read as properties if its name ends in .properties, or if its first setting is `name=value`, which is not a YAML
// setting.

import { parseDocument } from 'yaml';

import { parseJavaProperties, PropertiesError } from './java-properties.ts';
import { readTextFile } from './text-file.ts';

/** The file cannot be read or is in neither format; the message names the file and the line. */
export class ConfigFileError extends Error {
  override readonly name = 'ConfigFileError';
}

/** Maximum size of a settings file. */
const fileBytesMax = 1024 * 1024;

/** Limits aliases, which could expand a small file into a large tree. */
const aliasCountMax = 16;

export function parseConfigFile(text: string, path: string): unknown {
  const document = parseDocument(text, { intAsBigInt: true, uniqueKeys: true });
  const [problem] = document.errors;
  if (problem !== undefined) throw new ConfigFileError(`${path}: ${problem.message.split('\n')[0]}`);
  try {
    return document.toJS({ maxAliasCount: aliasCountMax });
  } catch (error) {
    throw new ConfigFileError(`${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

const isProperties = (text: string, path: string): boolean =>
  /\.properties$/i.test(path) || /^(?:[ \t\f]*(?:[#!].*)?\n)*[ \t\f]*[\w.-]+[ \t]*=/.test(text);

function parseProperties(text: string, path: string): unknown {
  try {
    return parseJavaProperties(text);
  } catch (error) {
    if (!(error instanceof PropertiesError)) throw error;
    throw new ConfigFileError(`${path}: ${error.message}`);
  }
}

export function readConfigFile(path: string): unknown {
  let text: string;
  try {
    text = readTextFile(path);
  } catch (error) {
    throw new ConfigFileError(error instanceof Error ? error.message : String(error));
  }
  if (text.length > fileBytesMax) throw new ConfigFileError(`${path}: larger than ${fileBytesMax} bytes`);
  return isProperties(text, path) ? parseProperties(text, path) : parseConfigFile(text, path);
}
