// Bundles a program with esbuild, and runs it away from node_modules. $MQ_OPTIONS has a driver's options.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempDisposableSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { build } from 'esbuild';

const PROGRAM = `
  import { readFileSync } from 'node:fs';
  import { Client } from 'mq-client';

  const { addresses, ca, ...options } = JSON.parse(process.env.MQ_OPTIONS);
  const client = new Client(addresses, { ...options, tls: ca && { ca: readFileSync(ca) } });
  const topic = 'bundled-' + process.pid;
  (async () => {
    await client.resumeGroup(topic).catch((error) => console.log(error.name));
    await client.createTopic(topic);
    console.log((await client.publish(topic, 'job')).offset);
    console.log(await new Promise((resolve) => client.worker(topic, topic, (job) => resolve(job.text()))));
    await client.close();
    console.log(typeof globalThis.require);
  })();
`;

/** @param {import('node:test').TestContext} context @param {string} name */
function temporaryFile(context, name) {
  const directory = mkdtempDisposableSync(join(tmpdir(), 'mq-bundle-'));
  context.after(() => directory.remove());
  return join(directory.path, name);
}

for (const format of /** @type {const} */ (['cjs', 'esm'])) {
  test(`a minified ${format} bundle publishes and works`, async (context) => {
    const outfile = temporaryFile(context, format === 'esm' ? 'program.mjs' : 'program.cjs');
    const stdin = { contents: PROGRAM, resolveDir: process.cwd() };
    await build({ stdin, outfile, format, bundle: true, minify: true, platform: 'node' });

    const output = execFileSync(process.execPath, [outfile], { encoding: 'utf8', timeout: 180_000 });
    assert.equal(output, 'NotFoundError\n0\njob\nundefined\n');
  });
}

test('a package whose build was skipped says so', (context) => {
  const require = createRequire(import.meta.url);
  const entry = temporaryFile(context, 'index.cjs');
  copyFileSync(require.resolve('mq-client'), entry);
  assert.throws(() => require(entry), /was not built/);
});
