/** A small line without axes. It starts at zero, and `null` is a gap. */
import type { JSX } from 'preact';

export function Sparkline({
  values,
  label,
}: {
  values: readonly (number | null)[];
  label: string;
}): JSX.Element {
  const top = Math.max(...values.map((value) => value ?? 0)) || 1;
  const steps = values.map((value, at) => {
    if (value === null) return '';
    return `${values[at - 1] == null ? 'M' : 'L'}${(100 * at) / Math.max(1, values.length - 1)} ${22 - (20 * value) / top}`;
  });
  return (
    <svg class="sparkline" viewBox="0 0 100 24" preserveAspectRatio="none" role="img" aria-label={label}>
      <path d={steps.join('')} />
    </svg>
  );
}
