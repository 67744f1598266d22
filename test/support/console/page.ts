/** Checks that a packaged console has its page. */
import assert from 'node:assert/strict';

/** `url` ends with a slash. */
export async function assertServesPage(url: string): Promise<void> {
  const html = await (await fetch(url)).text();
  const path = /<script[^>]* src="([^"]+)"/.exec(html)?.[1];
  assert.ok(path, html);
  const script = await fetch(new URL(path, url));
  assert.match(script.headers.get('content-type') ?? '', /^text\/javascript/);
  assert.notEqual(await script.text(), '');
}
