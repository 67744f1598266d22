/**
 * Runs seeds or stories, prints a line for each, and goes on after a failure. `-v` adds the timeline with the logs of the brokers.
 *
 *   node test/sim/sickness/explore.ts 1-1000,2005             the plans that these seeds draw
 *   node test/sim/sickness/explore.ts 1 slow-disk,cut-pair    these stories, or `all`; plan.ts has the words that may follow
 */
import { troubles } from './plan.ts';
import { runSickness } from './run.ts';

function seedsOf(range: string): number[] {
  if (!/^\d+(-\d+)?$/.test(range)) throw new Error(`"${range}" is no seed and no range such as 1-100`);
  const [first = 0, last = first] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}

const [ranges = '', names, ...words] = process.argv.slice(2).filter((word) => word !== '-v');
const stories = (names === 'all' ? troubles : names?.split(','))?.map((name) => [name, ...words]) ?? [[]];
/** An assertion of a broker ends its process. Here it must only fail the seed. */
const crashes: string[] = [];
process.on('uncaughtException', (error) => crashes.push(error.stack ?? String(error)));
process.on('exit', () => {
  for (const crash of crashes) console.error(crash);
  if (crashes.length > 0) process.exitCode = 1;
});

for (const seed of ranges.split(',').flatMap(seedsOf))
  for (const story of stories) {
    const { summary, timeline, problems: found } = await runSickness(seed, story);
    const problems = [...crashes.splice(0), ...found];
    if (process.argv.includes('-v')) console.log(timeline.join('\n'));
    console.log([`${seed} ${problems.length === 0 ? 'ok' : 'FAILED'} ${summary}`, ...problems].join(' | '));
    if (problems.length > 0) process.exitCode = 1;
  }
