/** One message, beside the table that it is in. */

import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { setQuery } from '../../frame/router.js';
import { bytes, millis, time, visible } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Facts, Icon, Notice, Text } from '../../ui/parts.js';
import { CopyButton } from '../../ui/takeaway.js';
import { tryDecode, useProtobuf } from '../protobuf/choice.js';
import { bytesOf, hexDump, previewOf, SHOWN_BYTES_MAX, sizeOf, textOf } from './bytes.js';
import { highlighted, isJson } from './json.js';
import { traceIdOf } from './trace.js';

export function Panel({ place, children }) {
  const panel = useRef();
  useLayoutEffect(() => panel.current.focus(), [place]);
  function close() {
    document.getElementById(`message-${place}`)?.focus();
    setQuery({ message: '' });
  }
  return html`
    <section class="card panel" ref=${panel} tabindex="-1" aria-labelledby="panel-title"
        onKeyDown=${event => event.key === 'Escape' && close()}>
      <header>
        <h2 id="panel-title">Message <${Text} value=${place} /></h2>
        <button class="quiet small" aria-label="Close the message" onClick=${close}><${Icon} name="close" /></button>
      </header>
      <div class="stack">${children}</div>
    </section>`;
}

const code = text => html`<code><${Text} value=${text} charsMax=${SHOWN_BYTES_MAX} /></code>`;

function headerValue({ value, base64 }) {
  if (base64 !== undefined) {
    return html`${code(previewOf(base64, SHOWN_BYTES_MAX))} <span class="muted">binary</span>`;
  }
  return value === undefined ? html`<span class="muted">null</span>` : code(value);
}

/** Returns pairs of a name and its values. */
function namedHeaders({ headers, headerList }) {
  const values = new Map();
  for (const header of headerList ?? Object.entries(headers).map(([name, value]) => ({ name, value }))) {
    if (values.has(header.name)) {
      values.get(header.name).push(html`<br />`, headerValue(header));
    } else {
      values.set(header.name, [headerValue(header)]);
    }
  }
  return [...values];
}

/** A producer may give any number, but a Date has a smaller range. */
function createTimeOf({ createTimeMillis }) {
  const date = new Date(createTimeMillis);
  return Number.isNaN(date.getTime()) ? createTimeMillis : time(date.toISOString()) + millis(date.toISOString());
}

/** `facts` are shown with the message's own. */
export function Content({ topic, message, facts }) {
  const { timestamp, key } = message;
  const traceId = traceIdOf(message);
  const named = namedHeaders(message);
  return html`
    <${Facts} of=${{
      Time: timestamp && html`<time title=${timestamp}>${time(timestamp)}${millis(timestamp)}</time>`,
      Created: createTimeOf(message),
      Key: key && code(previewOf(key, SHOWN_BYTES_MAX)),
      'Trace id': traceId && html`${code(traceId)} <${CopyButton} text=${traceId}>Copy id<//>`,
      ...facts,
    }} />
    ${named.length > 0 && html`<h3>Headers</h3><${Facts} of=${Object.fromEntries(named)} />`}
    ${message.tombstone
      ? html`<${Notice} text="This is a tombstone: its payload is null. In a compacted topic, it deletes its key." />`
      : html`<${Payload} key=${message.payload} topic=${topic} message=${message} />`}`;
}

/** `views` has the ways to show a payload by their names, the best one first. */
function read(message, protobuf) {
  const size = sizeOf(message);
  const content = bytesOf(message.payload, SHOWN_BYTES_MAX);
  const isCut = content.length < size;
  const text = textOf(content, isCut);
  const asText = ['Text', () => visible(text ?? new TextDecoder().decode(content), Infinity)];
  const asHex = ['Hex', () => hexDump(content)];
  const asJson = isJson(text) ? [['JSON', () => highlighted(text)]] : [];
  const { json, problem } = tryDecode(protobuf, content, isCut);
  const asProtobuf = json ? [['Protobuf', () => highlighted(json)]] : [];
  const views = new Map([...asProtobuf, ...(text === undefined ? [asHex, asText] : [...asJson, asText, asHex])]);
  return { size, isCut, text, json, problem, views };
}

function Payload({ topic, message }) {
  const protobuf = useProtobuf(topic);
  const { size, isCut, text, json, problem, views } = useMemo(() => read(message, protobuf), [protobuf]);
  const names = [...views.keys()];
  const [chosen, setView] = useState();
  const view = views.has(chosen) ? chosen : names[0];
  const shown = useMemo(views.get(view), [view, views]);
  const copied = view === 'Protobuf' ? json : text;
  return html`
    <div class="bar">
      <h3>Payload <small>${isCut && `the first ${bytes(SHOWN_BYTES_MAX)} of `}${bytes(size)}</small></h3>
      <div class="actions">
        <div class="segments">
          ${names.map(name => html`
            <button class="small" aria-pressed=${name === view} onClick=${() => setView(name)}>${name}</button>`)}
        </div>
        ${copied && !isCut && html`<${CopyButton} text=${copied}>Copy<//>`}
      </div>
    </div>
    ${problem && html`<${Notice} text=${problem} />`}
    <pre class="payload" tabindex="0" role="group" aria-label="Payload">${shown}</pre>`;
}
