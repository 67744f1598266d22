// An npm passes its flags to its scripts in the environment. A second npm needs the registry and the cache of the first, but not its task.
'use strict';

const flagOfTask =
  /^npm_config_(?:global|location|workspaces?|include_workspace_root|dry_run|json|omit|install_links|allow_scripts)$/i;

const npmEnvironment = () =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !flagOfTask.test(name)));

module.exports = { npmEnvironment };
