import { deadLink, groupLink, lagOf, lagTimeOf, quiet, stateOf } from '../../ui/figures.js';
import { compact, count, plural, words } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Choice, Pager, SearchBox, useList } from '../../ui/list.js';
import { Card, Empty, Loaded, Text } from '../../ui/parts.js';
import { sorted, Table } from '../../ui/table.js';

const STATES = [
  ['', 'Any state'],
  ...['active', 'waiting', 'stalled', 'stuck', 'idle']
    .map(state => [state, state === 'stuck' ? 'Stuck (any problem)' : words(state)]),
];
const KINDS = [['', 'Any kind'], ['LOG', 'Log'], ['QUEUE', 'Queue']];
const LAGS = [['', 'Any lag'], ...[1, 1000, 100_000].map(lag => [lag, `Lag of ${count(lag)} or more`])];

const COLUMNS = [
  { label: 'Group', sort: 'name', cell: group => groupLink(group.name) },
  { label: 'State', cell: stateOf },
  { label: 'Kind', look: 'minor muted', cell: group => words(group.ackMode) },
  { label: 'Topics', look: 'minor muted short', cell: group => html`<${Text} value=${group.topics.join(', ')} />` },
  sorted('Members', 'members', quiet(count), 'minor'),
  sorted('Out/s', 'consumedPerSecond', quiet(compact), 'minor'),
  { label: 'Lag', sort: 'lag', look: 'number', cell: lagOf },
  { label: 'Behind by', sort: 'lagSeconds', look: 'number minor', cell: lagTimeOf },
  sorted('Delayed', 'delayed', quiet(count), 'minor'),
  sorted('Dead', 'dead', (dead, { name }) => deadLink(dead, { group: name }), 'minor'),
];

/** All groups, or those that read `topic`. */
export function GroupList({ topic, query }) {
  const { search, state, ackMode, minLag } = query;
  const filters = { search, state, ackMode, minLag };
  const list = useList('groups', query, { ...filters, topic: topic?.name });
  const empty = Object.values(filters).some(Boolean)
    ? html`<${Empty} title="No group matches" />`
    : html`<${Empty} title="No groups yet" command="mq consume ${topic?.name ?? 'orders'} --group billing" />`;
  return html`
    <${Card}>
      <div class="bar">
        <div class="actions">
          <${SearchBox} label="Filter by name" query=${query} />
          <${Choice} label="State" name="state" query=${query} options=${STATES} />
          <${Choice} label="Kind" name="ackMode" query=${query} options=${KINDS} />
          <${Choice} label="Least lag" name="minLag" query=${query} options=${LAGS} />
        </div>
        <span class="muted" role="status">${list.data && plural(list.data.total, 'group')}</span>
      </div>
      <${Loaded} from=${list}>${page => html`
        <${Table} label="Groups" columns=${COLUMNS} rows=${page.summaries} sorting=${list.sorting} empty=${empty} />
        <${Pager} query=${query} list=${page} />`}
      <//>
    <//>`;
}
