// Prints the public API of the installed mq-client as one fact per line, so that a compatible change only adds lines.
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
// `import` would first scan the whole compiler for its exports.
const ts = require('typescript');
const library = require('mq-client');
const entry = require.resolve('mq-client').replace(/(dist\/)?index\.js$/, 'dist/index.d.ts');
const program = ts.createProgram([entry], { noLib: true, types: [] });
const checker = program.getTypeChecker();

/** @typedef {import('typescript').Node} Node */

/** @param {Node | undefined} node */
const text = (node) => node?.getText().replace(/\s+/g, ' ');

/**
 * Splits the type of an input into its alternatives and members, to which a later version may add.
 * @param {Node | undefined} type
 * @returns {string[]}
 */
function accepted(type) {
  if (type && (ts.isUnionTypeNode(type) || ts.isIntersectionTypeNode(type))) return type.types.flatMap(accepted);
  if (type && ts.isTypeLiteralNode(type)) return type.members.flatMap(member);
  return [`accepts ${text(type)}`];
}

/**
 * @param {Node} node
 * @returns {string[]}
 */
function member(node) {
  if (ts.isPropertySignature(node) || ts.isPropertyDeclaration(node) || ts.isGetAccessor(node)) {
    const isOption = ts.isPropertySignature(node) && node.questionToken;
    const type = ts.isPropertyDeclaration(node) ? (node.type ?? node.initializer) : node.type;
    const lines = isOption ? accepted(type) : [`has type ${text(type)}`];
    return lines.map((line) => `${text(node.name)}${node.questionToken ? '?' : ''} ${line}`);
  }
  if (!ts.isFunctionLike(node)) return [];
  const required = node.parameters.filter((each) => !each.questionToken && !each.dotDotDotToken).length;
  return [
    ...Array.from({ length: node.parameters.length - required + 1 }, (_, more) => `takes ${required + more} arguments`),
    ...node.parameters.flatMap((each, index) => accepted(each.type).map((line) => `parameter ${index} ${line}`)),
    ...(node.type ? [`returns ${text(node.type)}`] : []),
  ].map((line) => `${text(node.name) ?? 'constructor'} ${line}`);
}

/**
 * @param {Node} node
 * @returns {string[]}
 */
function facts(node) {
  if (ts.isTypeAliasDeclaration(node)) return accepted(node.type);
  if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return member(node);
  const members = [...node.members].filter((each) => !/^(#|private )/.test(each.getText()));
  const isOptions = ts.isInterfaceDeclaration(node) && node.members.every((each) => each.questionToken);
  return [
    ...(node.typeParameters ?? []).map((each, index) => `type parameter ${index} is ${text(each)}`),
    ...(node.heritageClauses ?? []).flatMap((clause) => clause.types.map((base) => `extends ${text(base)}`)),
    ...(isOptions ? ['requires no member'] : []),
    ...members.flatMap(member),
  ];
}

const source = program.getSourceFile(entry);
const exporter = source && checker.getSymbolAtLocation(source);
if (!exporter) throw new Error(`${entry} exports nothing; build and install the library first`);
for (const exported of checker.getExportsOfModule(exporter)) {
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const lines = (symbol.declarations ?? []).flatMap(facts);
  if (exported.name in library) lines.push('exists at run time');
  console.log([exported.name, ...lines.sort()].join('\n    '));
}
