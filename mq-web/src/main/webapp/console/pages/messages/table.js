import { linkWith } from '../../frame/router.js';
import { bytes, clock, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Text } from '../../ui/parts.js';
import { Table } from '../../ui/table.js';
import { previewOf, sizeOf } from './bytes.js';
import { traceIdOf } from './trace.js';

/** As addresses and the command line name a message. */
export const placeOf = ({ partition, offset }) => `${partition}:${offset}`;

function timeOf({ timestamp }) {
  const isToday = new Date(timestamp).toDateString() === new Date().toDateString();
  return html`<time datetime=${timestamp} title=${timestamp}>${(isToday ? clock : time)(timestamp)}</time>`;
}

const opener = message => html`
  <a class="opener" id="message-${placeOf(message)}" href=${linkWith({ message: placeOf(message) })}>
    ${placeOf(message)}
  </a>`;

const COLUMNS = [
  { label: 'Message', look: 'mono', cell: opener },
  { label: 'Time', look: 'minor muted', cell: timeOf },
  { label: 'Key', look: 'minor mono short', cell: ({ key }) => html`<${Text} value=${previewOf(key)} />` },
  { label: 'Payload', look: 'mono rest', cell: ({ payload }) => html`<${Text} value=${previewOf(payload)} />` },
];

const SIZE = { label: 'Size', look: 'minor number muted', cell: message => bytes(sizeOf(message)) };

function shortTraceId(message) {
  const id = traceIdOf(message);
  return id && html`<span title=${id}>${id.slice(0, 8)}</span>`;
}

const TRACE = { label: 'Trace id', look: 'minor mono muted', cell: shortTraceId };

/** `first` and `last` are further columns; the last ones make room for the message that the address names. */
export const MessageTable = ({ messages, query, first, last = [SIZE], empty }) => html`
  <${Table} label="Messages" rows=${messages}
      columns=${[first, ...COLUMNS, ...(query.message ? [] : [messages.some(traceIdOf) && TRACE, ...last])]}
      rowKey=${placeOf} isCurrent=${message => placeOf(message) === query.message} empty=${empty} />`;
