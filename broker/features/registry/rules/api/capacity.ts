// Refuses a write that would exceed a limit of the whole registry.

import { RegistryRefusal } from '../refusal.ts';
import { registryLimits } from '../registry-limits.ts';

const deleteVersions = 'Delete old versions with permanent=true.';

type SharedLimit = 'versionsOfSubject' | 'versions' | 'storedCharacters' | 'settings' | 'contexts' | 'number';

const limitTexts: Readonly<Record<SharedLimit, string>> = {
  versionsOfSubject: `versions in one subject. ${deleteVersions}`,
  versions: `versions. ${deleteVersions}`,
  storedCharacters: `characters of schemas and configs. ${deleteVersions}`,
  settings: 'configs, and as many modes. Delete those of unused subjects.',
  contexts: 'contexts, including deleted ones. Use an existing context.',
  number: 'as an id or a version. Use another context or subject.',
};

export function checkRoom(needed: number, limit: SharedLimit): void {
  if (needed <= registryLimits[limit]) return;
  throw new RegistryRefusal(
    'operationNotPermitted',
    `The registry allows at most ${registryLimits[limit]} ${limitTexts[limit]}`,
  );
}
