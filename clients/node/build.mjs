// Builds the package. npm runs this for `npm pack`, and when it installs from this folder.
import { execFileSync, execSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const PROTOS = ['../../proto/mq.proto', '../../packaging/client-libraries/status.proto'];
const TSC = 'node_modules/typescript/bin/tsc';

// npm links a folder without installing its dependencies. The flags override those that the outer npm passes on.
if (!existsSync(TSC)) {
  execSync('npm ci --prefix . --global=false --include dev --ignore-scripts --no-audit --no-fund', { stdio: 'inherit' });
}
const loader = createRequire(import.meta.url).resolve('@grpc/proto-loader');
const requireFromLoader = createRequire(loader);

for (const directory of ['dist', 'target']) rmSync(directory, { recursive: true, force: true });
const typeOptions = '--enums String --defaults --grpcLib @grpc/grpc-js --targetFileExtension .d.ts --outDir target';
run(requireFromLoader.resolve('../bin/proto-loader-gen-types.js'), ...typeOptions.split(' '), ...PROTOS);

// A bundler includes a module, but not a file that is read at run time.
const schema = requireFromLoader('protobufjs').loadSync(PROTOS);
const version = /^ {2}<version>(.*)<\/version>/m.exec(readFileSync('../../pom.xml', 'utf8'))?.[1];
if (JSON.parse(readFileSync('package.json', 'utf8')).version !== version) {
  throw new Error(`package.json must have mq's version; in clients/node, run: npm version --no-git-tag-version ${version}`);
}
writeFileSync('target/api.js', `module.exports = ${JSON.stringify({ version, schema })};\n`);
writeFileSync('target/api.d.ts', 'export const version: string;\nexport const schema: object;\n');
copyFileSync('../../LICENSE', 'LICENSE');
run(TSC);

/** @param {string[]} command */
function run(...command) {
  execFileSync(process.execPath, command, { stdio: 'inherit' });
}
