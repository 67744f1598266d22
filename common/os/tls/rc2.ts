// Decrypts RC2 in CBC mode (RFC 2268). Java before 2021 and OpenSSL 1 encrypt the certificates of a PKCS12 file with it, and Node no longer
// has it. It only reads certificates, which are public.

const permutation =
  'd978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82' +
  '54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb6266fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7' +
  '08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ecc2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731' +
  '2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a90d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad';

const rotations = [1, 2, 3, 5] as const;
const blockBytes = 8;

/** All bits of the key are effective. */
function expandKey(key: Buffer): number[] {
  const table = Buffer.from(permutation, 'hex');
  const { length } = key;
  const bytes = Buffer.concat([key], 128);
  for (let at = length; at < 128; at++) bytes[at] = table[(bytes[at - 1]! + bytes[at - length]!) & 0xff]!;
  bytes[128 - length] = table[bytes[128 - length]!]!;
  for (let at = 127 - length; at >= 0; at--) bytes[at] = table[bytes[at + 1]! ^ bytes[at + length]!]!;
  return Array.from({ length: 64 }, (_, at) => bytes.readUInt16LE(2 * at));
}

function decryptBlock(words: Uint16Array, keys: readonly number[]): void {
  const before = (at: number, distance: number): number => words[(at + 4 - distance) % 4]!;
  for (let round = 15; round >= 0; round--) {
    for (let at = 3; at >= 0; at--) {
      const rotated = (words[at]! >>> rotations[at]!) | (words[at]! << (16 - rotations[at]!));
      words[at] =
        rotated - keys[4 * round + at]! - (before(at, 1) & before(at, 2)) - (~before(at, 1) & before(at, 3));
    }
    if (round === 11 || round === 5) for (let at = 3; at >= 0; at--) words[at]! -= keys[before(at, 1) & 63]!;
  }
}

/** The result still has its padding. */
export function decryptRc2(encrypted: Buffer, key: Buffer, iv: Buffer): Buffer {
  const keys = expandKey(key);
  const chained = Buffer.concat([iv, encrypted]);
  const plain = Buffer.alloc(encrypted.length);
  for (let start = 0; start < encrypted.length; start += blockBytes) {
    const words = Uint16Array.from([0, 2, 4, 6], (at) => encrypted.readUInt16LE(start + at));
    decryptBlock(words, keys);
    for (const [at, word] of words.entries())
      plain.writeUInt16LE(word ^ chained.readUInt16LE(start + 2 * at), start + 2 * at);
  }
  return plain;
}
