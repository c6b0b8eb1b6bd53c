// Prints the public API of the installed mq-client as one fact per line, so that a compatible change only adds lines.
import { createRequire } from 'node:module';
import * as ts from 'typescript/ast';
import { API, SymbolFlags } from 'typescript/sync';

const require = createRequire(import.meta.url);
const library = require('mq-client');
const entry = require.resolve('mq-client').replace(/(dist\/)?index\.js$/, 'dist/index.d.ts');
using compiler = new API();
const program = compiler.createProgram([entry], { noLib: true, types: [] });
const checker = program.getProject().checker;

/** @typedef {ts.Node} Node */

/** @param {Node | undefined} node */
const text = (node) => node?.getText().replace(/\s+/g, ' ');

/** @param {Node} node */
const isOptional = (node) => 'postfixToken' in node && text(/** @type {Node} */ (node.postfixToken)) === '?';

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
  if (ts.isPropertySignatureDeclaration(node) || ts.isPropertyDeclaration(node) || ts.isGetAccessorDeclaration(node)) {
    const isOption = ts.isPropertySignatureDeclaration(node) && isOptional(node);
    const type = ts.isPropertyDeclaration(node) ? (node.type ?? node.initializer) : node.type;
    const lines = isOption ? accepted(type) : [`has type ${text(type)}`];
    return lines.map((line) => `${text(node.name)}${isOptional(node) ? '?' : ''} ${line}`);
  }
  if (!ts.isFunctionLike(node)) return [];
  const parameters = [...node.parameters].filter(ts.isParameterDeclaration);
  const required = parameters.filter((each) => !each.questionToken && !each.dotDotDotToken).length;
  return [
    ...Array.from({ length: parameters.length - required + 1 }, (_, more) => `takes ${required + more} arguments`),
    ...parameters.flatMap((each, index) => accepted(each.type).map((line) => `parameter ${index} ${line}`)),
    ...(node.type ? [`returns ${text(node.type)}`] : []),
  ].map((line) => `${('name' in node && text(node.name)) || 'constructor'} ${line}`);
}

/**
 * @param {Node} node
 * @returns {string[]}
 */
function facts(node) {
  if (ts.isTypeAliasDeclaration(node)) return accepted(node.type);
  if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return member(node);
  const members = [...node.members].filter((each) => !/^(#|private )/.test(each.getText()));
  const isOptions = ts.isInterfaceDeclaration(node) && node.members.every(isOptional);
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
  const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const lines = symbol.declarations.flatMap((handle) => facts(/** @type {Node} */ (handle.resolve())));
  if (exported.name in library) lines.push('exists at run time');
  console.log([exported.name, ...lines.sort()].join('\n    '));
}
