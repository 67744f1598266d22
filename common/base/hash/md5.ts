// MD5 (RFC 1321). The GUID of a schema is its MD5. Collisions can be constructed, so equal digests do not prove equal inputs.
// A registry may hash 100,000 schemas at its start, so each round has its own loop with constant shifts.

const sines = Int32Array.from({ length: 64 }, (_, step) =>
  Math.floor(Math.abs(Math.sin(step + 1)) * 2 ** 32),
);
/** The current block. */
const words = new Int32Array(16);

const rotated = (value: number, shift: number): number => (value << shift) | (value >>> (32 - shift));
const input = (step: number, index: number): number => (sines[step]! + words[index & 15]!) | 0;

function addBlock(state: Int32Array): void {
  let a = state[0]!;
  let b = state[1]!;
  let c = state[2]!;
  let d = state[3]!;
  for (let at = 0; at < 16; at += 4) {
    a = (b + rotated((a + (d ^ (b & (c ^ d))) + input(at, at)) | 0, 7)) | 0;
    d = (a + rotated((d + (c ^ (a & (b ^ c))) + input(at + 1, at + 1)) | 0, 12)) | 0;
    c = (d + rotated((c + (b ^ (d & (a ^ b))) + input(at + 2, at + 2)) | 0, 17)) | 0;
    b = (c + rotated((b + (a ^ (c & (d ^ a))) + input(at + 3, at + 3)) | 0, 22)) | 0;
  }
  for (let at = 16; at < 32; at += 4) {
    a = (b + rotated((a + (c ^ (d & (b ^ c))) + input(at, 5 * at + 1)) | 0, 5)) | 0;
    d = (a + rotated((d + (b ^ (c & (a ^ b))) + input(at + 1, 5 * at + 6)) | 0, 9)) | 0;
    c = (d + rotated((c + (a ^ (b & (d ^ a))) + input(at + 2, 5 * at + 11)) | 0, 14)) | 0;
    b = (c + rotated((b + (d ^ (a & (c ^ d))) + input(at + 3, 5 * at + 16)) | 0, 20)) | 0;
  }
  for (let at = 32; at < 48; at += 4) {
    a = (b + rotated((a + (b ^ c ^ d) + input(at, 3 * at + 5)) | 0, 4)) | 0;
    d = (a + rotated((d + (a ^ b ^ c) + input(at + 1, 3 * at + 8)) | 0, 11)) | 0;
    c = (d + rotated((c + (d ^ a ^ b) + input(at + 2, 3 * at + 11)) | 0, 16)) | 0;
    b = (c + rotated((b + (c ^ d ^ a) + input(at + 3, 3 * at + 14)) | 0, 23)) | 0;
  }
  for (let at = 48; at < 64; at += 4) {
    a = (b + rotated((a + (c ^ (b | ~d)) + input(at, 7 * at)) | 0, 6)) | 0;
    d = (a + rotated((d + (b ^ (a | ~c)) + input(at + 1, 7 * at + 7)) | 0, 10)) | 0;
    c = (d + rotated((c + (a ^ (d | ~b)) + input(at + 2, 7 * at + 14)) | 0, 15)) | 0;
    b = (c + rotated((b + (d ^ (c | ~a)) + input(at + 3, 7 * at + 21)) | 0, 21)) | 0;
  }
  state[0]! += a;
  state[1]! += b;
  state[2]! += c;
  state[3]! += d;
}

/** Returns 16 bytes. */
export function md5(bytes: Uint8Array): Uint8Array {
  const state = Int32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const restLength = bytes.length % 64;
  const restStart = bytes.length - restLength;
  for (let start = 0; start < restStart; start += 64) {
    for (let index = 0; index < 16; index++) words[index] = view.getInt32(start + index * 4, true);
    addBlock(state);
  }
  words.fill(0);
  for (let index = 0; index < restLength; index++)
    words[index >> 2]! |= bytes[restStart + index]! << ((index & 3) * 8);
  words[restLength >> 2]! |= 0x80 << ((restLength & 3) * 8);
  if (restLength >= 56) {
    addBlock(state);
    words.fill(0);
  }
  words[14] = bytes.length << 3;
  words[15] = bytes.length >>> 29;
  addBlock(state);
  const digest = new Uint8Array(16);
  for (let index = 0; index < 16; index++) digest[index] = state[index >> 2]! >>> ((index & 3) * 8);
  return digest;
}
