/** JSON fields as columns. The address lists them in `columns`; without it they are chosen automatically. */

import { setQuery } from '../../frame/router.js';
import { closeDialog, FormDialog, Opener } from '../../ui/dialog.js';
import { html } from '../../ui/html.js';
import { Text } from '../../ui/parts.js';
import { ProtobufButton, useProtobuf } from '../protobuf/choice.js';
import { readingOf } from './fields.js';

/**
 * @typedef {import('./fields.js').Message} Message
 * @typedef {import('./fields.js').Choice} Choice
 * @typedef {Record<string, string | undefined>} Query
 */

/** The value of `columns` for no fields. It is not a path. */
const NONE = '-';

/** The width in characters that a laptop's screen has for automatic columns, and the most that one takes. */
const AUTOMATIC_CHARS = 64;
const COLUMN_CHARS_MAX = 26;
const PADDING_CHARS = 3;

/** Nobody reads a longer list of fields. */
const OFFERED_MAX = 200;

/**
 * Returns the fields in document order, each with the number of messages that have it and its width in characters.
 *
 * @param {Message[]} messages
 * @param {Choice} choice
 */
function survey(messages, choice) {
  /** @type {Map<string, {path: string, uses: number, chars: number}>} */
  const found = new Map();
  for (const message of messages) {
    for (const [path, value] of readingOf(message, choice).fields) {
      const { uses, chars } = found.get(path) ?? { uses: 0, chars: path.length };
      found.set(path, { path, uses: uses + 1, chars: Math.max(chars, value.length) });
    }
  }
  // Elements of arrays go last, because a long array would push out all fields after it.
  return [...found.values()].sort((a, b) => Number(a.path.includes('[')) - Number(b.path.includes('[')));
}

/**
 * Automatic columns are the fields that the selector names, and then those that half of the messages have.
 *
 * @type {(messages: Message[], choice: Choice, query: Query) => string[]}
 */
function shownPaths(messages, choice, { columns, filter = '' }) {
  if (columns) {
    return columns === NONE ? [] : columns.match(/(?:"[^"]*"|[^,])+/g) ?? [];
  }
  const fields = survey(messages, choice);
  const words = filter.split(/[\s=<>!(),]+/);
  const named = fields.filter(({ path }) => words.includes(path) || words.includes(`$.${path}`));
  const common = fields.filter(({ path, uses }) => uses * 2 >= messages.length && !path.includes('['));
  let width = 0;
  return [...new Set([...named, ...common])]
    .filter(({ chars }) => (width += Math.min(chars, COLUMN_CHARS_MAX) + PADDING_CHARS) <= AUTOMATIC_CHARS)
    .map(({ path }) => path);
}

/**
 * Returns the table's columns for fields. Automatic ones give way to an open message and on a narrow screen.
 *
 * @type {(messages: Message[], choice: Choice, query: Query) => object[]}
 */
export function fieldColumns(messages, choice, query) {
  return (query.message && !query.columns ? [] : shownPaths(messages, choice, query)).map(path => ({
    label: html`<${Text} value=${path} charsMax=${2 * COLUMN_CHARS_MAX} />`,
    look: query.columns ? 'mono' : 'minor mono short',
    /** @param {Message} message */
    cell(message) {
      const { fields, isCut } = readingOf(message, choice);
      return html`<${Text} value=${fields.get(path) ?? (isCut ? '…' : '')} charsMax=${200} />`;
    },
  }));
}

/** @param {string} columns */
function show(columns) {
  closeDialog();
  setQuery({ columns });
}

/** @param {{messages: Message[], choice: Choice, query: Query}} properties */
function ColumnsDialog({ messages, choice, query }) {
  const shown = shownPaths(messages, choice, query);
  const paths = [...new Set([...shown, ...survey(messages, choice).slice(0, OFFERED_MAX).map(({ path }) => path)])];
  /** @param {Record<string, string>} checked */
  const apply = checked => show(Object.values(checked).join() || NONE);
  return html`
    <${FormDialog} title="Columns" submit="Show" action=${apply}>
      ${paths.length === 0 && html`<p>The listed messages have no JSON fields.</p>`}
      <div class="column-choices">
        ${paths.map((path, i) => html`
          <label class="mono">
            <input type="checkbox" name="column-${i}" value=${path} defaultChecked=${shown.includes(path)} />
            <${Text} value=${path} charsMax=${200} />
          </label>`)}
      </div>
      ${query.columns && html`
        <div><button type="button" class="small" onClick=${() => show('')}>Choose automatically</button></div>`}
    <//>`;
}

/** @param {{topic: string, messages: Message[], query: Query}} properties */
export const ViewButtons = ({ topic, messages, query }) => html`
  <${Opener} dialog=${ColumnsDialog} with=${{ messages, choice: useProtobuf(topic), query }}>Columns<//>
  <${ProtobufButton} topic=${topic} />`;
