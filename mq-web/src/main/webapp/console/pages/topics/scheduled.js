/** A topic's messages that are not due yet. */

import { path } from '../../api/client.js';
import { linkWith } from '../../frame/router.js';
import { Opener } from '../../ui/dialog.js';
import { plural, readTime, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Card, Empty, Failure, Notice, Text } from '../../ui/parts.js';
import { Table } from '../../ui/table.js';
import { previewOf, SHOWN_BYTES_MAX } from '../messages/bytes.js';
import { Content, Panel } from '../messages/panel.js';
import { SearchProgress, useSearch } from './browser.js';
import { CancelMatching, CancelOne } from './cancel.js';
import { BY_CONTENT, CriteriaForm, criteriaIn, parametersOf } from './criteria.js';

/** @typedef {{scheduleId: string, partition: number, dueAt: string, key?: string, payload: string}} Message */

const FIELDS = [
  ...BY_CONTENT,
  { name: 'dueFrom', label: 'Due from', placeholder: 'YYYY-MM-DD hh:mm' },
  { name: 'dueUntil', label: 'Due until', placeholder: '2h' },
  { name: 'since', label: 'Published since', placeholder: '15m' },
  { name: 'until', label: 'Published until', placeholder: 'YYYY-MM-DD hh:mm' },
];

/** @type {{label: string, look?: string, cell: (message: Message) => unknown}[]} */
const COLUMNS = [
  {
    label: 'Schedule id',
    look: 'mono',
    cell: ({ scheduleId: id }) => html`<a class="opener" id="message-${id}" href=${linkWith({ message: id })}>${id}</a>`,
  },
  { label: 'Due', cell: ({ dueAt }) => html`<time datetime=${dueAt} title=${dueAt}>${time(dueAt)}</time>` },
  { label: 'Key', look: 'minor mono short', cell: ({ key }) => html`<${Text} value=${previewOf(key)} />` },
  { label: 'Payload', look: 'mono rest', cell: ({ payload }) => html`<${Text} value=${previewOf(payload)} />` },
];

/** @param {any} criteria */
function scheduleParameters({ dueFrom, dueUntil, ...rest }) {
  const parameters = parametersOf({
    ...rest,
    ...(dueFrom && { dueFrom: readTime(dueFrom, true) }),
    ...(dueUntil && { dueUntil: readTime(dueUntil, true) }),
  });
  // The panel shows a message from the list, without another request.
  parameters.set('truncate', String(SHOWN_BYTES_MAX));
  return parameters;
}

/**
 * @param {{topic: {name: string}, may: (kind: string, operation: string) => boolean, query: Record<string, string>}} properties
 */
export function Scheduled({ topic: { name: topic }, may, query }) {
  const criteria = criteriaIn(query, FIELDS);
  const isAll = Object.keys(criteria).length === 0;
  /** @type {any} */
  const search = useSearch(path`topics/${topic}/scheduled`, criteria, scheduleParameters);
  const { parameters, unreadable, isBusy, hasMore, problem, again: onChange } = search;
  /** @type {Message[]} */
  const messages = search.messages;
  const open = messages.find(message => message.scheduleId === query.message);
  const mayCancel = may('topic', 'publish') && messages.length > 0;
  const empty = isAll
    ? html`<${Empty} title="No messages are scheduled" command="mq publish ${topic} hello --delay 1h" />`
    : html`<${Empty} title="No scheduled message matches" />`;
  return html`
    <${CriteriaForm} fields=${FIELDS} criteria=${criteria} submit="Find" onRepeat=${onChange}>
      ${mayCancel && html`
        <${Opener} class="toned critical" dialog=${CancelMatching} with=${{ topic, parameters, isAll, onChange }}>
          ${isAll ? 'Cancel all' : 'Cancel matches'}
        <//>`}
    <//>
    <${Failure} problem=${problem} />
    ${unreadable > 0 && html`<${Notice} text="Skipped ${plural(unreadable, 'message')} that cannot be read." />`}
    <div class="split">
      <${Card}>
        <${Table} label="Scheduled messages" columns=${COLUMNS} rows=${messages}
            rowKey=${(/** @type {Message} */ message) => message.scheduleId}
            isCurrent=${(/** @type {Message} */ message) => message === open}
            empty=${!isBusy && !hasMore && !problem && empty} />
        <${SearchProgress} search=${search} />
      <//>
      ${open && html`
        <${Panel} place=${open.scheduleId}>
          <${Content} topic=${topic} message=${open} facts=${{ Due: time(open.dueAt), Partition: open.partition }} />
          ${mayCancel && html`
            <div class="actions">
              <${Opener} dialog=${CancelOne} with=${{ topic, id: open.scheduleId, onChange }}>Cancel this message<//>
            </div>`}
        <//>`}
    </div>`;
}
