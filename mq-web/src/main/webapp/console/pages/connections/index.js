import { link } from '../../frame/router.js';
import { quiet } from '../../ui/figures.js';
import { compact, plural, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Choice, Pager, SearchBox, useList } from '../../ui/list.js';
import { Card, Empty, Heading, Loaded, Notice, Text } from '../../ui/parts.js';
import { sorted, Table } from '../../ui/table.js';
import { ConnectionPage, protocolOf } from './connection.js';

/** @typedef {import('./connection.js').Connection} Connection */
/** @typedef {{connections: Connection[], total: number, silentNodes: string[]}} Listing */
/** @typedef {Record<'search' | 'direction' | 'topic' | 'group' | 'sort' | 'order' | 'page', string>} Query */

const DIRECTIONS = [['', 'All clients'], ['publish', 'Producers'], ['consume', 'Consumers']];

/** @param {string | undefined} value */
const text = value => html`<${Text} value=${value || '–'} />`;

/** @type {(direction: string) => (connection: Connection) => unknown} */
const namesOf = direction => ({ flows }) => text(flows
  .filter(flow => flow.direction === direction)
  .map(({ topic, group }) => (group ? `${group} (${topic})` : topic))
  .join(', '));

/** @type {{label: string, look?: string, sort?: string, cell: (connection: Connection) => unknown}[]} */
const COLUMNS = [
  { label: 'Address', sort: 'name', cell: row => html`<a href=${link`connections/${row.id}`}>${text(row.address)}</a>` },
  { label: 'User', look: 'minor short', cell: row => text(row.user) },
  { label: 'Protocol', look: 'minor muted', cell: protocolOf },
  { label: 'Client', look: 'minor short muted', cell: row => text(row.clientVersion) },
  { label: 'Node', look: 'minor muted', cell: row => row.node },
  { label: 'Since', sort: 'since', look: 'minor muted', cell: row => time(row.since) },
  { label: 'Publishes', look: 'minor short', cell: namesOf('publish') },
  { label: 'Consumes', look: 'minor short', cell: namesOf('consume') },
  sorted('In/s', 'publishedPerSecond', quiet(compact)),
  sorted('Out/s', 'deliveredPerSecond', quiet(compact)),
];

/** @param {{query: Query}} properties */
function ConnectionList({ query }) {
  const { search, direction, topic, group } = query;
  const filters = { search, direction, topic, group };
  const list = /** @type {{data?: Listing, sorting: unknown}} */ (useList('client-connections', query, filters));
  const silentNodes = list.data?.silentNodes.join(', ');
  const empty = Object.values(filters).some(Boolean) ? 'No connection matches' : 'No clients are connected';
  return html`
    <${Heading} title="Connections" />
    ${silentNodes && html`<${Notice} text="The list is incomplete: no answer from ${silentNodes}." />`}
    <${Card}>
      <div class="bar">
        <div class="actions">
          <${SearchBox} label="Filter by any text" query=${query} />
          <${Choice} label="Role" name="direction" query=${query} options=${DIRECTIONS} />
          ${(group || topic) && html`<span>Only ${text(group || topic)}</span><a href="#/connections">Show all</a>`}
        </div>
        <span class="muted" role="status">${list.data && plural(list.data.total, 'connection')}</span>
      </div>
      <${Loaded} from=${list}>${(/** @type {Listing} */ page) => html`
        <${Table} label="Connections" columns=${COLUMNS} rows=${page.connections} sorting=${list.sorting}
          rowKey=${(/** @type {Connection} */ { id }) => id} empty=${html`<${Empty} title=${empty} />`} />
        <${Pager} query=${query} list=${page} />`}
      <//>
    <//>`;
}

/** @param {{segments: string[], query: Query}} properties */
export default function ConnectionsPage({ segments: [id], query }) {
  return id ? html`<${ConnectionPage} key=${id} id=${id} />` : html`<${ConnectionList} query=${query} />`;
}
