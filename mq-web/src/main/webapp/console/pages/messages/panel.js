/** One message, beside the table that it is in. */

import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { setQuery } from '../../frame/router.js';
import { bytes, time, visible } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Facts, Icon, Text } from '../../ui/parts.js';
import { CopyButton } from '../../ui/takeaway.js';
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

/** `facts` are shown with the message's own. */
export function Content({ message, facts }) {
  const { timestamp, key, headers } = message;
  const traceId = traceIdOf(message);
  const named = Object.entries(headers).map(([name, value]) => [name, code(value)]);
  return html`
    <${Facts} of=${{
      Time: timestamp && html`<time title=${timestamp}>${time(timestamp)}</time>`,
      Key: key && code(previewOf(key, SHOWN_BYTES_MAX)),
      'Trace id': traceId && html`${code(traceId)} <${CopyButton} text=${traceId}>Copy id<//>`,
      ...facts,
    }} />
    ${named.length > 0 && html`<h3>Headers</h3><${Facts} of=${Object.fromEntries(named)} />`}
    <${Payload} key=${message.payload} message=${message} />`;
}

/** `views` has the ways to show a payload by their names, the best one first. */
function read(message) {
  const size = sizeOf(message);
  const content = bytesOf(message.payload, SHOWN_BYTES_MAX);
  const isCut = content.length < size;
  const text = textOf(content, isCut);
  const asText = ['Text', () => visible(text ?? new TextDecoder().decode(content), Infinity)];
  const asHex = ['Hex', () => hexDump(content)];
  const asJson = isJson(text) ? [['JSON', () => highlighted(text)]] : [];
  return { size, isCut, text, views: new Map(text === undefined ? [asHex, asText] : [...asJson, asText, asHex]) };
}

function Payload({ message }) {
  const [{ size, isCut, text, views }] = useState(() => read(message));
  const names = [...views.keys()];
  const [view, setView] = useState(names[0]);
  const shown = useMemo(views.get(view), [view]);
  return html`
    <div class="bar">
      <h3>Payload <small>${isCut && `the first ${bytes(SHOWN_BYTES_MAX)} of `}${bytes(size)}</small></h3>
      <div class="actions">
        <div class="segments">
          ${names.map(name => html`
            <button class="small" aria-pressed=${name === view} onClick=${() => setView(name)}>${name}</button>`)}
        </div>
        ${text && !isCut && html`<${CopyButton} text=${text}>Copy<//>`}
      </div>
    </div>
    <pre class="payload" tabindex="0" role="group" aria-label="Payload">${shown}</pre>`;
}
