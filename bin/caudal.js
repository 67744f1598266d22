#!/usr/bin/env node
// Entry point of the installed package. It runs the `caudal` command on a Node that works, and behaves like that process: the same
// input, output, signals and exit code. The files of this folder use only syntax that Node 12 can parse, so that it prints the message.
'use strict';

// The search for a Node may take seconds, and the parent may end meanwhile.
const firstParent = process.ppid;

const { commandLine, mayUseNodeInternals } = require('./runtime.cjs');

const forwardedSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2'];

function fail(error) {
  console.error(`caudal: ${error.message}`);
  process.exit(1);
}

const parentCheckMs = 250;

/**
 * npx and `npm run` start the command through a shell. Some shells, such as Debian's, end on SIGTERM without passing it on, and the command
 * would run for ever. So the end of the parent counts as SIGTERM, if the command is the last step of such a script. In any other case,
 * such as `caudal dev &`, the command is meant to outlive its parent.
 */
function endsWithParent() {
  const script = (process.env.npm_lifecycle_script || '').replace(/[<>]&/g, '');
  const lastStep = script.split(/&&|\|\||;/).pop();
  return /^\s*(\w+=\S*\s+)*["']?caudal["']?(\s[^&]*)?$/.test(lastStep);
}

/** Returns the timer. */
function watchParent(onEnd) {
  return setInterval(() => process.ppid !== firstParent && onEnd(), parentCheckMs).unref();
}

/** The command gets a pipe that closes when this process ends, also by SIGKILL. It then ends too (cli/launch.ts). */
function runAsChild({ file, args, env }) {
  let child;
  const watch = endsWithParent() ? watchParent(() => forward('SIGTERM')) : undefined;
  function forward(signal) {
    // Ctrl-C ends the shell too. A second signal would cut the orderly stop short.
    if (signal === 'SIGINT' || signal === 'SIGTERM') clearInterval(watch);
    child.kill(signal);
  }
  for (const signal of forwardedSignals) process.on(signal, () => forward(signal));
  child = require('child_process').spawn(file, args, {
    env: { ...env, CAUDAL_ENTRY_FD: '3' },
    stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
  });
  child.on('error', fail);
  child.on('exit', (code, signal) => {
    if (signal === null) process.exit(code);
    // A shell ends its loop or script only if the process itself dies of the signal.
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
    process.exit(128 + require('os').constants.signals[signal]);
  });
}

try {
  const command = commandLine(process.argv.slice(2));
  // Node 22.15 and later can replace this process.
  if (mayUseNodeInternals() && process.execve && !endsWithParent())
    process.execve(command.file, [command.file, ...command.args], command.env);
  else runAsChild(command);
} catch (error) {
  fail(error);
}
