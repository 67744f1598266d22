/** Counts the function calls of the product. Import it before the counted code runs. */
import { setFlagsFromString } from 'node:v8';
import { ScriptMeter } from '../budget/script-costs.ts';

// Optimized code does not count its calls.
setFlagsFromString('--max-optimized-bytecode-size=0');
setFlagsFromString('--no-maglev');
const meter = await ScriptMeter.start();

/** Only the functions count whose file or name matches `places`. */
export async function callsOf(work: () => Promise<void>, places: RegExp = /./): Promise<number> {
  const costs = await meter.calls(work);
  return costs.reduce((sum, [place, calls]) => sum + (places.test(place) ? calls : 0), 0);
}
