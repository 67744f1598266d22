// MD5 (RFC 1321). The GUID of a schema is its MD5. Collisions can be constructed, so equal digests do not prove equal inputs.

const shifts = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];
const sines = Int32Array.from({ length: 64 }, (_, step) =>
  Math.floor(Math.abs(Math.sin(step + 1)) * 2 ** 32),
);

function addBlock(state: Int32Array, bytes: Uint8Array, start: number): void {
  let a = state[0]!;
  let b = state[1]!;
  let c = state[2]!;
  let d = state[3]!;
  for (let step = 0; step < 64; step++) {
    const round = step >> 4;
    let mixed: number;
    let index: number;
    if (round === 0) {
      mixed = (b & c) | (~b & d);
      index = step;
    } else if (round === 1) {
      mixed = (d & b) | (~d & c);
      index = 5 * step + 1;
    } else if (round === 2) {
      mixed = b ^ c ^ d;
      index = 3 * step + 5;
    } else {
      mixed = c ^ (b | ~d);
      index = 7 * step;
    }
    const at = start + (index & 15) * 4;
    const word = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    const sum = (a + mixed + sines[step]! + word) | 0;
    const shift = shifts[round * 4 + (step & 3)]!;
    a = d;
    d = c;
    c = b;
    b = (b + ((sum << shift) | (sum >>> (32 - shift)))) | 0;
  }
  state[0]! += a;
  state[1]! += b;
  state[2]! += c;
  state[3]! += d;
}

/** Returns 16 bytes. */
export function md5(bytes: Uint8Array): Uint8Array {
  const state = Int32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476);
  const restStart = bytes.length - (bytes.length % 64);
  for (let start = 0; start < restStart; start += 64) addBlock(state, bytes, start);
  const block = new Uint8Array(64);
  const restLength = bytes.length - restStart;
  for (let index = 0; index < restLength; index++) block[index] = bytes[restStart + index]!;
  block[restLength] = 0x80;
  if (restLength >= 56) {
    addBlock(state, block, 0);
    block.fill(0);
  }
  for (let index = 56, bits = bytes.length * 8; bits > 0; index++, bits = Math.floor(bits / 256))
    block[index] = bits % 256;
  addBlock(state, block, 0);
  const digest = new Uint8Array(16);
  for (let index = 0; index < 16; index++) digest[index] = state[index >> 2]! >>> ((index & 3) * 8);
  return digest;
}
