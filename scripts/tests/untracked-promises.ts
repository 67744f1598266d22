/**
 * Loaded into the process of a simulation. Node's test runner tracks each promise with an async hook, to find the test of an uncaught
 * error. That costs a simulation a quarter of its time. So the hook ends when the first test begins, and such an error fails the test that
 * is running. From then on, `test()` adds its test at the top level: use `t.test()` for a subtest.
 */
import { type AsyncHook, createHook } from 'node:async_hooks';
import { afterEach, beforeEach } from 'node:test';
import { isMainThread } from 'node:worker_threads';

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
  // The first call of `node:test` starts the runner.
  const hooks = hooksEnabledBy(() =>
    beforeEach(() => {
      for (const hook of hooks) hook.disable();
    }),
  );
  const uncaught: unknown[] = [];
  process.on('uncaughtException', (error) => uncaught.push(error));
  process.on('unhandledRejection', (error) => uncaught.push(error));
  afterEach(() => {
    const errors = uncaught.splice(0);
    if (errors.length > 0) throw errors[0];
  });
}
