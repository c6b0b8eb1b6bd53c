/** The JSON fields of a payload, by the paths that a selector uses for them. */

import { tryDecode } from '../protobuf/choice.js';
import { bytesOf, sizeOf, textOf } from './bytes.js';

/**
 * @typedef {import('../protobuf/choice.js').Choice | null} Choice
 * @typedef {{payload: string, payloadBytes: number | undefined}} Message
 * @typedef {{decoded?: string, fields: Map<string, string>, isCut: boolean}} Reading `decoded` is protobuf as JSON.
 */

/** How much of a payload a row reads. A tail's 100 rows stay well below the node's limit for one response. */
export const ROW_BYTES_MAX = 8 * 1024;

/** As in selectors. */
const DEPTH_MAX = 32;

/** Each element of an array repeats the names above it, so one long name could take megabytes per row. */
const NAMES_CHARS_MAX = 200;

/** @param {(string | number)[]} steps */
const isListed = steps =>
  steps.length <= DEPTH_MAX && steps.map(String).reduce((chars, step) => chars + step.length, 0) <= NAMES_CHARS_MAX;

const TOKEN = /\s*("(?:[^"\\]|\\.)*"|[{}[\],:]|(?:-?\d[\d.eE+-]*|true|false|null)(?=\s*[,\]}]))/gy;

/** @param {string | number} step */
function spelled(step) {
  if (typeof step === 'number') {
    return `[${step}]`;
  }
  return /^[\p{L}_][\p{L}\d_]*$/u.test(step) ? `.${step}` : `."${step.replaceAll('"', '""')}"`;
}

/**
 * Returns the scalar values by path. It reads tokens, because JSON.parse would round 64-bit numbers and reject a
 * payload that was cut.
 *
 * @param {string} json
 */
function fieldsIn(json) {
  /** @type {Map<string, string>} */
  const fields = new Map();
  /** @type {(string | number)[]} */
  const steps = [];
  let previous = '';
  for (const [, token] of json.matchAll(TOKEN)) {
    const last = steps.at(-1);
    if (token === '{' || token === '[') {
      steps.push(token === '{' ? '' : 0);
    } else if (last === undefined) {
      break;
    } else if (token === '}' || token === ']') {
      steps.pop();
    } else if (token === ',') {
      steps[steps.length - 1] = typeof last === 'number' ? last + 1 : '';
    } else if (token !== ':' && typeof last === 'string' && previous !== ':') {
      steps[steps.length - 1] = unquoted(token);
    } else if (token !== ':' && isListed(steps)) {
      fields.set(`$${steps.map(spelled).join('')}`.replace(/^\$\.(?!")/, ''), unquoted(token));
    }
    previous = token;
  }
  return fields;
}

/** @type {(token: string) => string} */
function unquoted(token) {
  try {
    return token.startsWith('"') ? JSON.parse(token) : token;
  } catch {
    return token;
  }
}

/**
 * A tail draws the same rows several times a second.
 *
 * @type {WeakMap<Message, Reading & {choice: Choice}>}
 */
const readings = new WeakMap();

/** @type {(message: Message, choice: Choice) => Reading} */
export function readingOf(message, choice) {
  let reading = readings.get(message);
  if (reading?.choice !== choice) {
    const payload = bytesOf(message.payload, ROW_BYTES_MAX);
    const isCut = payload.length < sizeOf(message);
    const decoded = tryDecode(choice, payload, isCut).json;
    reading = { choice, decoded, isCut, fields: fieldsIn(decoded ?? textOf(payload, isCut) ?? '') };
    readings.set(message, reading);
  }
  return reading;
}
