// Install script of the package: downloads Node if the user's is too old, so that the first start needs no network. It never fails the
// install. If it fails or does not run, the first start downloads Node.
'use strict';

try {
  require('./runtime.cjs').installNode();
} catch (error) {
  console.error(`caudal: ${error.message}`);
}
