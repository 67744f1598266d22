// npm's `prepare` script: builds dist/ for `npm pack` and for an install from git. It runs on the user's Node, and without make.
'use strict';

const { execFileSync } = require('child_process');
const fs = require('fs');
const { join } = require('path');

const { npmEnvironment } = require('../bin/npm-environment.cjs');
const { nodeFile } = require('../bin/runtime.cjs');

const root = join(__dirname, '..');
const { env } = process;
const isRoot = (path) => fs.existsSync(path) && fs.realpathSync(path) === root;

/** `npm pack` prints the name of the tarball to stdout, so other output goes to stderr. */
const run = (file, args) => execFileSync(file, args, { cwd: root, env: npmEnvironment(), stdio: ['ignore', 2, 2] });

function needsBuild() {
  if (env.npm_command === 'pack' || env.npm_command === 'publish') return true;
  // `make build` decides by itself, after its `npm ci`.
  if (env.npm_command === 'ci' && isRoot(env.npm_config_local_prefix)) return false;
  return !fs.existsSync(join(root, 'dist/caudal.js'));
}

/**
 * `npm install -g GIT_URL` starts a second npm in a temporary clone, which inherits `-g`. So that npm installs no build tools. It also
 * replaces the package's folder, with the dependencies in it, by a link to the clone. Returns that link.
 */
function linkToTemporaryClone() {
  if (env._PACOTE_NO_PREPARE_ === undefined || env.npm_config_global_prefix === undefined) return undefined;
  const folder = join(env.npm_config_global_prefix, 'lib/node_modules/caudal');
  return isRoot(folder) ? folder : undefined;
}

function copyDependencies(target) {
  for (const [path, { dev }] of Object.entries(require('../package-lock.json').packages)) {
    // The empty path is the package itself. Native packages of other systems are not installed.
    if (path === '' || dev || !fs.existsSync(join(root, path))) continue;
    fs.cpSync(join(root, path), join(target, path), { recursive: true, verbatimSymlinks: true });
  }
}

const link = linkToTemporaryClone();
if (link !== undefined) {
  // At once, because the first npm may still write through the link.
  fs.unlinkSync(link);
  fs.mkdirSync(link, { recursive: true });
}
if (needsBuild()) {
  if (!fs.existsSync(join(root, 'node_modules/rolldown'))) run('npm', ['ci', '--include=dev', '--loglevel=error']);
  run(nodeFile(), ['scripts/build.ts']);
}
if (link !== undefined) {
  fs.rmSync(join(link, 'node_modules'), { recursive: true, force: true, maxRetries: 5 });
  copyDependencies(link);
}
