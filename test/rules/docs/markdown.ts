/** Reads the prose and the headings of a Markdown page. */

export const withoutCodeBlocks = (text: string): string => text.replace(/```[\s\S]*?```/g, '');

export const headingsOf = (text: string): string[] =>
  Array.from(withoutCodeBlocks(text).matchAll(/^#+ (.*)$/gm), ([, heading]) => heading!);

/** The anchors that GitHub gives to the headings of a page. */
export const anchorsOf = (text: string): string[] =>
  headingsOf(text).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
