import { visible } from '../../ui/format.js';
import { html } from '../../ui/html.js';

const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g;

/** Else a payload of nothing but brackets would be indented to gigabytes. */
const DEPTH_MAX = 20;

export function isJson(text) {
  try {
    return JSON.parse(text) instanceof Object;
  } catch {
    return false;
  }
}

/** Indents and colours JSON token by token: a parser would round long numbers, and reorder or drop members. */
export function highlighted(json) {
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, DEPTH_MAX))}`;
  return json.match(TOKEN).map((token, i, tokens) => {
    switch (token) {
      case '{':
      case '[':
        depth++;
        return token + newLine();
      case '}':
      case ']':
        depth--;
        return newLine() + token;
      case ',':
        return token + newLine();
      case ':':
        return ': ';
      default: {
        const kind = token.startsWith('"') ? 'string' : 'literal';
        return html`<bdi class=${tokens[i + 1] === ':' ? 'name' : kind}>${visible(token, Infinity)}</bdi>`;
      }
    }
  });
}
