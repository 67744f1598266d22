// Reads the keys that `caudal.remote.credentials` names: a credentials file of AWS, or a folder with one file for each value.
// Errors never quote the files.

import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ObjectStoreError } from '../../common/port/object-store.ts';

export interface S3Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

type KeyTexts = ReadonlyMap<string, string>;

const names = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'] as const;
const fileBytesMax = 1 << 20;

async function textOf(path: string): Promise<string> {
  const found = await stat(path);
  // The read of a pipe or a device may never end.
  if (!found.isFile() || found.size > fileBytesMax) throw new Error(`${path} is not a small file`);
  const bytes = await readFile(path);
  // Windows PowerShell writes UTF-16, with this byte order mark.
  return bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf16le' : 'utf8');
}

async function textsOfFolder(folder: string): Promise<KeyTexts> {
  const emptyIfMissing = (error: NodeJS.ErrnoException): string => {
    if (error.code !== 'ENOENT') throw error;
    return '';
  };
  const texts = await Promise.all(names.map((name) => textOf(join(folder, name)).catch(emptyIfMissing)));
  return new Map(names.map((name, at) => [name, texts[at]!.trim()]));
}

/** Lines before the first profile count for each profile, so a file of variables works too. */
function textsOfFile(text: string, profile: string): KeyTexts {
  const texts = new Map<string, string>();
  let section = profile;
  for (const line of text.split('\n').map((one) => one.replace(/(?:^|\s)[#;].*/s, '').trim())) {
    section = /^\[(.*)\]$/.exec(line)?.[1]!.trim() ?? section;
    const [, name, value] = /^(\w+)\s*=\s*(.*)$/.exec(line) ?? [];
    if (name !== undefined && section === profile) texts.set(name.toUpperCase(), value!);
  }
  return texts;
}

/** Rejects with the code `credentials`. */
export async function readKeys(path: string): Promise<S3Keys> {
  try {
    const isFolder = (await stat(path)).isDirectory();
    const profile = process.env['AWS_PROFILE'] || 'default';
    const texts = isFolder ? await textsOfFolder(path) : textsOfFile(await textOf(path), profile);
    const place = isFolder ? path : `the profile ${profile} of ${path}`;
    const [accessKeyId, secretAccessKey, sessionToken] = names.map((name) => {
      const text = texts.get(name) ?? '';
      if (text === '' && name !== 'AWS_SESSION_TOKEN') throw new Error(`${place} has no ${name}`);
      if (/[^ -~]/.test(text)) throw new Error(`${name} in ${place} is not one line of ASCII`);
      return text;
    });
    return {
      accessKeyId: accessKeyId!,
      secretAccessKey: secretAccessKey!,
      ...(sessionToken ? { sessionToken } : {}),
    };
  } catch (error) {
    throw new ObjectStoreError('credentials', `caudal.remote.credentials: ${(error as Error).message}`);
  }
}
