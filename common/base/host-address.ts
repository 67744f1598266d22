// IP addresses as 4 or 16 bytes, as Kafka's nodes send them to each other.

/** Returns no bytes if `text` is no IP address. */
export function addressBytes(text: string): Uint8Array {
  const [address = ''] = text.split('%');
  // An IPv6 address may end with an IPv4 address.
  const tail = address.slice(address.lastIndexOf(':') + 1);
  const last = tail.includes('.') ? tail.split('.').map(Number) : [];
  if (!address.includes(':')) return bytesOf(last, 4);
  const [before = '', after] = (last.length === 0 ? address : address.slice(0, -tail.length)).split('::');
  const start = groupBytes(before);
  const end = [...groupBytes(after ?? ''), ...last];
  const zeros = after === undefined ? 0 : Math.max(0, 16 - start.length - end.length);
  return bytesOf([...start, ...Array.from({ length: zeros }, () => 0), ...end], 16);
}

const groupBytes = (text: string): number[] =>
  text
    .split(':')
    .filter((group) => group !== '')
    .flatMap((group) => {
      const value = Number.parseInt(group, 16);
      return [value >> 8, value & 0xff];
    });

const bytesOf = (values: readonly number[], length: number): Uint8Array =>
  values.length === length && values.every((value) => value >= 0 && value <= 255)
    ? Uint8Array.from(values)
    : new Uint8Array(0);

/** Returns an empty text if `bytes` is no address. IPv6 addresses are not shortened. */
export function addressText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  if (bytes.length !== 16) return '';
  const groups = Array.from({ length: 8 }, (_, at) =>
    ((bytes[2 * at]! << 8) | bytes[2 * at + 1]!).toString(16),
  );
  return groups.join(':');
}
