/** Shows which records of a tiered topic are on the disks, and which in the bucket. Each band has a line for each of the two. */
import type { JSX } from 'preact';

import type { Timeline, TimelineBand } from '../../../api/timeline.ts';
import { formatCount, plural } from '../../ui/format.ts';
import { between, type Geometry, stepTime, xOf } from './geometry.ts';

const places = ['only in the bucket', 'in the bucket and on the disks', 'only on the disks'] as const;

/** The offsets before, between and after the places. Until the leader has listed its objects, none counts as uploaded. */
function boundsOf({ startOffset, localStartOffset, uploadedOffset, endOffset }: TimelineBand): string[] {
  if (startOffset === undefined || localStartOffset === undefined || endOffset === undefined) return [];
  return [startOffset, localStartOffset, uploadedOffset ?? localStartOffset, endOffset];
}

/** How many offsets of a band are in each place, within [from, to). */
function countsOf(band: TimelineBand, from: string | undefined, to: string | undefined): number[] {
  const below = boundsOf(band).map((bound) => Math.min(between(from, bound), between(from, to)));
  return places.map((_, place) => Math.max(0, (below[place + 1] ?? 0) - (below[place] ?? 0)));
}

const totalsOf = (counts: readonly (readonly number[])[]): number[] =>
  places.map((_, place) => counts.reduce((sum, one) => sum + one[place]!, 0));

/** Returns the lines of a tooltip that say where the records of one step are stored. */
export function placesInStep(bands: readonly TimelineBand[], step: number): string[] {
  const totals = totalsOf(bands.map((band) => countsOf(band, band.offsets[step], band.offsets[step + 1])));
  const lines = places.flatMap((place, at) => (totals[at] ? [`${formatCount(totals[at])} ${place}`] : []));
  return totals[0] ? [...lines, 'Times in the bucket are estimates'] : lines;
}

/** After the last record, a line ends where the band reaches that offset. */
function xOfOffset(at: Geometry, { offsets }: TimelineBand, offset: string): number {
  const { timeline } = at;
  const after = offsets.findIndex((one) => between(offset, one) > 0);
  if (after < 0) {
    const reached = offsets.findIndex((one) => between(one, offset) === 0);
    return reached < 0 ? at.right : xOf(at, stepTime(timeline, reached));
  }
  if (after === 0) return at.left;
  const share = between(offsets[after - 1], offset) / between(offsets[after - 1], offsets[after]);
  const from = xOf(at, stepTime(timeline, after - 1));
  const to = xOf(at, stepTime(timeline, after));
  return from + share * (to - from);
}

export function TierLines({ at }: { at: Geometry }): JSX.Element {
  const height = at.pitch > 24 ? 4 : 3;
  const paths = { backing: '', disks: '', bucket: '' };
  for (const [index, band] of at.timeline.partitions.entries()) {
    const [start, localStart, uploaded, end] = boundsOf(band).map((bound) => xOfOffset(at, band, bound));
    if (start === undefined || band.offsets.length === 0) continue;
    const box = (from: number, to: number, lines: number, thickness: number): string =>
      to > from
        ? `M${from} ${at.top + index * at.pitch + at.bandHeight - lines}H${to}v${thickness}H${from}Z`
        : '';
    paths.backing += box(start, end!, 2 * height + 1, 2 * height + 1);
    paths.disks += box(localStart!, end!, 2 * height, height - 1);
    paths.bucket += box(start, uploaded!, height, height);
  }
  return (
    <g clip-path="url(#timeline-bands)">
      {Object.entries(paths).map(([name, d]) => d && <path key={name} class={`timeline-${name}`} d={d} />)}
    </g>
  );
}

/** Counts all offsets of the shown partitions, also those outside the range. */
export function TierKeys({ timeline: { partitions } }: { timeline: Timeline }): JSX.Element | null {
  if (partitions.every(({ localStartOffset }) => localStartOffset === undefined)) return null;
  const totals = totalsOf(partitions.map((band) => countsOf(band, band.startOffset, band.endOffset)));
  return (
    <ul class="timeline-keys timeline-places" aria-label="Where the records are">
      {places.map((place, at) => (
        <li key={place}>
          <i class={['bucket', 'bucket disks', 'disks'][at]} /> {plural(totals[at]!, 'offset')} {place}
        </li>
      ))}
    </ul>
  );
}

export function unlistedRemark({ partitions }: Timeline): string | undefined {
  const unlisted = partitions.filter(
    (band) => band.uploadedOffset === undefined && between(band.startOffset, band.localStartOffset) > 0,
  );
  if (unlisted.length === 0) return undefined;
  const numbers = unlisted.map(({ partition }) => partition).join(', ');
  return `The bucket has not been listed for partition ${numbers}. Until then, its records there cannot be drawn.`;
}
