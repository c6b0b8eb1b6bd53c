/** A message in a form. It is kept beside the fields, which change line ends: what is not edited stays as it was. */

import { Field } from '../../ui/form.js';
import { html } from '../../ui/html.js';
import { Icon, Notice } from '../../ui/parts.js';
import { bytesOf, textOf } from './bytes.js';

/** Of base64. A text area with more lags behind the keys. */
const EDITED_CHARS_MAX = 256 * 1024;

const ENCODINGS = [['utf8', 'Text'], ['base64', 'Base64']];

export function draftOf(message = { payload: '', headers: {} }) {
  const { key, payload, headers, headerList, createTimeMillis, tombstone } = message;
  const isLarge = payload.length > EDITED_CHARS_MAX;
  const draft = { key, payload, headers: Object.entries(headers), headerList, createTimeMillis, tombstone, isLarge };
  const texts = [key ?? '', payload].map(base64 => (draft.isLarge ? undefined : textOf(bytesOf(base64))));
  return texts.includes(undefined)
    ? { ...draft, encoding: 'base64' }
    : { ...draft, encoding: 'utf8', key: key && texts[0], payload: texts[1] };
}

/** As the node takes it. */
export function contentOf({ key, payload, encoding, headers }) {
  const given = headers.filter(([name, value]) => name || value);
  const twice = given.find(([name], i) => given.findIndex(([other]) => other === name) < i);
  if (twice) {
    throw new Error(`the header "${twice[0]}" is there twice; remove one`);
  }
  return { key, payload, encoding, headers: Object.fromEntries(given) };
}

/** The members that only a new message has. Binary, null and repeated headers are kept, though the form lacks them. */
export function extrasOf({ headers, headerList, createTimeMillis, tombstone }) {
  const names = new Set(headers.map(([name]) => name));
  const kept = headerList?.filter(({ name, value }) => value === undefined || names.has(name));
  return { headerList: kept, createTimeMillis, ...(tombstone && { tombstone, payload: '' }) };
}

export function Editor({ draft, onChange, hasKey }) {
  const change = members => onChange({ ...draft, ...members });
  return html`
    ${draft.isLarge
      ? html`<${Notice} text="The payload is too large to edit here, and stays as it is." />`
      : html`
        <${Field} label="Payload" rows="7" initial=${draft.payload} disabled=${hasKey && draft.tombstone}
            onValue=${payload => change({ payload })} />`}
    <div class="fields">
      ${hasKey && html`
        <${Field} label="Key" initial=${draft.key} onValue=${key => change({ key: key || undefined })} />`}
      <${Field} label="${hasKey ? 'Key and payload are' : 'The payload is'} written as" options=${ENCODINGS}
          initial=${draft.encoding} disabled=${draft.isLarge} onValue=${encoding => change({ encoding })} />
    </div>
    ${hasKey && html`
      <label>
        <input type="checkbox" checked=${Boolean(draft.tombstone)}
            onChange=${event => change({ tombstone: event.target.checked })} />
        ${' '}Tombstone, which deletes from a compacted topic
      </label>`}
    <${Headers} headers=${draft.headers} onChange=${headers => change({ headers })} />`;
}

/** There is always an empty row for one more. */
function Headers({ headers, onChange }) {
  const input = (header, i, part, label) => html`
    <input aria-label="${label} of header ${i + 1}" placeholder=${label} value=${header[part]} spellcheck=${false}
        onInput=${event => onChange(headers.toSpliced(i, 1, header.with(part, event.target.value)))} />`;
  return html`
    <fieldset class="field">
      <legend>Headers</legend>
      ${[...headers, ['', '']].map((header, i) => html`
        <div class="header-row">
          ${input(header, i, 0, 'Name')}${input(header, i, 1, 'Value')}
          ${i < headers.length && html`
            <button type="button" class="quiet small" aria-label="Remove header ${i + 1}"
                onClick=${() => onChange(headers.toSpliced(i, 1))}><${Icon} name="close" /></button>`}
        </div>`)}
    </fieldset>`;
}
