// Loads the compiled library, also inside an ES module that a bundler has made.
'use strict';

// grpc-js requires Node's modules while it loads. In an ES module, esbuild forwards that to a global `require`.
const lendsRequire = !canRequireBuiltins();
if (lendsRequire) Reflect.set(globalThis, 'require', process.getBuiltinModule);
try {
  module.exports = require('./dist/index.js');
} catch (cause) {
  if (!/(find module|require of) ['"]\.\/dist\/index\.js/.test(String(cause))) throw cause;
  throw new Error('mq-client was not built; let npm run its prepare script, or install the tarball', { cause });
} finally {
  if (lendsRequire) Reflect.deleteProperty(globalThis, 'require');
}

function canRequireBuiltins() {
  try {
    return Boolean(require('node:os'));
  } catch {
    return false;
  }
}
