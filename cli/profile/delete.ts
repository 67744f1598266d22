/** `caudal profile delete`. No other profile becomes the current one, so the next command cannot reach another cluster by accident. */
import { profileNamed, readProfiles, writeProfiles } from './profiles.ts';

export async function deleteCommand(name: string): Promise<void> {
  const profiles = await readProfiles();
  profileNamed(profiles, name);
  profiles.byName.delete(name);
  if (profiles.current === name) profiles.current = undefined;
  await writeProfiles(profiles);
  process.stdout.write(`Deleted profile ${name}.\n`);
}
