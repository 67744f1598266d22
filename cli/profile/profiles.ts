/**
 * The profiles of the user: for each name, the settings of a client.properties. They contain passwords, so only the user may read their file.
 */
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import type { SecuritySettings } from '../../common/base/security-protocol.ts';
import { decodeText } from '../../common/base/text/text-decoding.ts';
import { CommandError } from '../terminal/failure.ts';
import { configFolder } from './config-folder.ts';

export interface Profiles {
  /** The profile of commands that name no cluster. */
  current: string | undefined;
  readonly byName: Map<string, SecuritySettings>;
}

interface StoredProfiles {
  readonly current?: string | undefined;
  readonly profiles: Record<string, Record<string, string>>;
}

const profilesFile = (): string => join(configFolder(), 'profiles.json');

export async function readProfiles(): Promise<Profiles> {
  const path = profilesFile();
  const text = await readFile(path).then(decodeText, (error: NodeJS.ErrnoException) => {
    // In a container, the home folder often does not exist.
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return '{"profiles":{}}';
    throw error;
  });
  try {
    const { current, profiles } = JSON.parse(text) as StoredProfiles;
    const entries = Object.entries(profiles).map(
      ([name, settings]) =>
        [name, new Map(Object.entries(settings).map(([key, value]) => [key, `${value}`]))] as const,
    );
    return { current, byName: new Map(entries) };
  } catch {
    // The message of the parser may quote a password.
    throw new CommandError(`${path} is damaged; repair or delete it`);
  }
}

export async function writeProfiles({ current, byName }: Profiles): Promise<void> {
  const path = profilesFile();
  const profiles = Object.fromEntries(
    [...byName].map(([name, settings]) => [name, Object.fromEntries(settings)]),
  );
  const stored: StoredProfiles = { current, profiles };
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await writeFile(`${path}.${process.pid}`, `${JSON.stringify(stored, undefined, 2)}\n`, {
    mode: 0o600,
    flush: true,
  });
  await rename(`${path}.${process.pid}`, path);
}

export function profileNamed({ byName }: Profiles, name: string): SecuritySettings {
  const settings = byName.get(name);
  if (settings === undefined)
    throw new CommandError(`there is no profile ${name}; see \`caudal profile list\``);
  return settings;
}
