import { linkWith } from '../../frame/router.js';
import { bytes, clock, millis, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Text } from '../../ui/parts.js';
import { Table } from '../../ui/table.js';
import { useProtobuf } from '../protobuf/choice.js';
import { previewOf, sizeOf } from './bytes.js';
import { fieldColumns } from './columns.js';
import { readingOf } from './fields.js';
import { traceIdOf } from './trace.js';

/** As addresses and the command line name a message. */
export const placeOf = ({ partition, offset }) => `${partition}:${offset}`;

function timeOf({ timestamp }) {
  const isToday = new Date(timestamp).toDateString() === new Date().toDateString();
  const shown = (isToday ? clock : time)(timestamp) + millis(timestamp);
  return html`<time datetime=${timestamp} title=${timestamp}>${shown}</time>`;
}

const opener = message => html`
  <a class="opener" id="message-${placeOf(message)}" href=${linkWith({ message: placeOf(message) })}>
    ${placeOf(message)}
  </a>`;

const COLUMNS = [
  { label: 'Message', look: 'mono', cell: opener },
  { label: 'Time', look: 'minor muted', cell: timeOf },
  { label: 'Key', look: 'minor mono short', cell: ({ key }) => html`<${Text} value=${previewOf(key)} />` },
];

function payloadColumn(protobuf) {
  const preview = message => (protobuf && readingOf(message, protobuf).decoded) ?? previewOf(message.payload);
  const cell = message =>
    (message.tombstone ? html`<span class="muted">tombstone</span>` : html`<${Text} value=${preview(message)} />`);
  return { label: 'Payload', look: 'mono rest', cell };
}

const SIZE = { label: 'Size', look: 'minor number muted', cell: message => bytes(sizeOf(message)) };

function shortTraceId(message) {
  const id = traceIdOf(message);
  return id && html`<span title=${id}>${id.slice(0, 8)}</span>`;
}

const TRACE = { label: 'Trace id', look: 'minor mono muted', cell: shortTraceId };

/** `first` and `last` are further columns; the last ones make room for the message that the address names. */
export function MessageTable({ topic, messages, query, hasFields, first, last = [SIZE], empty }) {
  const protobuf = useProtobuf(topic);
  const columns = [
    first,
    ...COLUMNS,
    ...(hasFields ? fieldColumns(messages, protobuf, query) : []),
    payloadColumn(protobuf),
    ...(query.message ? [] : [messages.some(traceIdOf) && TRACE, ...last]),
  ];
  return html`
    <${Table} label="Messages" rows=${messages} columns=${columns}
        rowKey=${placeOf} isCurrent=${message => placeOf(message) === query.message} empty=${empty} />`;
}
