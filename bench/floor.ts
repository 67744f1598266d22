/** Measures a C server directly after Caudal. It shows what the machine allows at that moment. */
import type { Experiment, Size } from './experiment.ts';

/** `floor` returns one figure for each measure of the experiment, in their order. */
export function withFloor(
  experiment: Experiment,
  how: string,
  floor: (size: Size) => Promise<readonly number[]>,
): Experiment {
  const measures = experiment.measures.map(({ key, row, unit, metric }) => {
    return { key: `${key}Floor`, row, unit, metric: `${metric}, C server`, oursOnly: true };
  });
  return {
    ...experiment,
    how: `${experiment.how}. ${how}`,
    measures: [...experiment.measures, ...measures],
    run: async (side, size) => {
      const reading = await experiment.run(side, size);
      if (!side.ours) return reading;
      const values = await floor(size);
      const figures = Object.fromEntries(measures.map(({ key }, at) => [key, values[at]!]));
      return { ...reading, figures: { ...reading.figures, ...figures } };
    },
  };
}
