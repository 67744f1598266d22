/** `caudal profile use` */
import { profileNamed, readProfiles, writeProfiles } from './profiles.ts';

export async function useCommand(name: string): Promise<void> {
  const profiles = await readProfiles();
  const bootstrap = profileNamed(profiles, name).get('bootstrap.servers');
  await writeProfiles({ ...profiles, current: name });
  process.stdout.write(`The current profile is ${name}, for the cluster at ${bootstrap}.\n`);
}
