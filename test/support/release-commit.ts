/** Tests get earlier releases from the git history, which a shallow clone lacks. */
import { run } from './process.ts';
import { root } from './repository.ts';

/** The reason to skip tests that run the release, or false. */
export async function skipWithoutCommit({ commit }: { readonly commit: string }): Promise<string | false> {
  const found = await run('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).catch(
    () => undefined,
  );
  return found?.code !== 0 && `this clone lacks the commit ${commit.slice(0, 8)}; run git fetch --unshallow`;
}
