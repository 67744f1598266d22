// Sizes for people, in binary units.

const units = ['KiB', 'MiB', 'GiB', 'TiB'];

/** For example `512 B` or `1.5 GiB`. */
export function sizeText(bytes: number): string {
  const power = units.findLastIndex((_, index) => bytes >= 1024 ** (index + 1));
  return power < 0 ? `${bytes} B` : `${(bytes / 1024 ** (power + 1)).toFixed(1)} ${units[power]}`;
}
