// The CRC-32C of two byte ranges end to end, from the checksum of each. A checksum is a polynomial, with its highest bit as x^0.

const polynomial = 0x82f63b78;

function multiply(left: number, right: number): number {
  let product = 0;
  for (let bit = 31, term = right; bit >= 0; bit--) {
    if (((left >>> bit) & 1) !== 0) product ^= term;
    term = (term & 1) !== 0 ? (term >>> 1) ^ polynomial : term >>> 1;
  }
  return product >>> 0;
}

/** The checksum of no bytes is 0. */
export function joinCrc32c(first: number, second: number, secondBytes: number): number {
  let shifted = first;
  // Each further byte multiplies the first checksum by x^8.
  for (let left = secondBytes, power = 1 << 23; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) shifted = multiply(shifted, power);
    power = multiply(power, power);
  }
  return (shifted ^ second) >>> 0;
}
