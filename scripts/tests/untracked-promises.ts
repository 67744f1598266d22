/**
 * Loaded into the process of a simulation. Node's test runner tracks each promise with an async hook, to find the test of an uncaught
 * error. That costs a simulation a quarter of its time. So the hook ends when the first test begins, and such an error fails the test that
 * is running. From then on, `test()` adds its test at the top level: use `t.test()` for a subtest.
 */
import { type AsyncHook, createHook } from 'node:async_hooks';
import { afterEach, beforeEach } from 'node:test';
import { isMainThread } from 'node:worker_threads';

/** An uncaught error may have broken what its test waits for. The process ends if the test still runs after this time. */
const graceMs = 5_000;

/** The async hooks that are enabled while `work` runs. Node offers no other way to get that of its runner. */
function hooksEnabledBy(work: () => void): AsyncHook[] {
  const prototype = Object.getPrototypeOf(createHook({})) as { enable: (this: AsyncHook) => AsyncHook };
  const { enable } = prototype;
  const enabled: AsyncHook[] = [];
  prototype.enable = function () {
    enabled.push(this);
    return enable.call(this);
  };
  work();
  prototype.enable = enable;
  return enabled;
}

if (isMainThread) {
  let running = '';
  // The first call of `node:test` starts the runner.
  const hooks = hooksEnabledBy(() =>
    beforeEach(({ fullName }) => {
      running = fullName;
      for (const hook of hooks) hook.disable();
    }),
  );
  const uncaught: unknown[] = [];
  const onUncaught = (error: unknown): void => {
    uncaught.push(error);
    setTimeout(() => {
      if (!uncaught.includes(error)) return;
      console.error(`the test "${running}" has not ended after an uncaught error:`, error);
      process.exit(1);
    }, graceMs).unref();
  };
  process.on('uncaughtException', onUncaught);
  process.on('unhandledRejection', onUncaught);
  afterEach(() => {
    const errors = uncaught.splice(0);
    if (errors.length > 0) throw errors[0];
  });
}
