// Long work that can pause. It yields after each small step, and its caller decides when it continues.

export type Steps<Result = void> = Generator<void, Result, void>;

/** Each item is one step. */
export function* mapInSteps<Item, Result>(
  items: Iterable<Item>,
  one: (item: Item, index: number) => Result,
): Steps<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    results.push(one(item, results.length));
    yield;
  }
  return results;
}

/** Runs all steps without a pause. */
export function atOnce<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
