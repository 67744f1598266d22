/** Formats a number like Java's Double.toString: 1024.0, and 1.0E7 from ten million on. */
export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  const isPlain = value === 0 || (Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7);
  const [digits = '', exponent] = (isPlain ? String(value) : value.toExponential()).split(/e\+?/);
  return (digits.includes('.') ? digits : `${digits}.0`) + (exponent === undefined ? '' : `E${exponent}`);
}
