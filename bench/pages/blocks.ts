/**
 * Fills the generated blocks of a page. A block stands between `<!-- make bench-report: NAME -->` and `<!-- end -->`. The text around
 * the blocks is written by hand, and stays.
 */

const block = /(<!-- make bench-report: ([\w-]+) -->\n)[\s\S]*?(<!-- end -->)/g;

/** Throws unless the page has exactly the given blocks. Otherwise a deleted marker would leave old figures unchecked. */
export function withBlocks(path: string, page: string, blocks: Readonly<Record<string, string>>): string {
  const found = Array.from(page.matchAll(block), (match) => match[2]!).toSorted();
  const wanted = Object.keys(blocks).toSorted();
  if (found.join() !== wanted.join()) {
    throw new Error(`${path} must have the blocks [${wanted.join(', ')}], but has [${found.join(', ')}]`);
  }
  return page.replace(block, (_, start: string, name: string, end: string) => {
    const content = blocks[name]!.trim();
    return content === '' ? `${start}${end}` : `${start}\n${content}\n\n${end}`;
  });
}
