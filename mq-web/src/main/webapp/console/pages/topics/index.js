import { mayOnSome } from '../../api/rights.js';
import { Opener } from '../../ui/dialog.js';
import { deadLink, quiet, topicLink } from '../../ui/figures.js';
import { bytes, compact, count, plural } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Pager, SearchBox, useList } from '../../ui/list.js';
import { Card, Empty, Heading, Loaded } from '../../ui/parts.js';
import { sorted, Table } from '../../ui/table.js';
import { CreateTopic } from './settings.js';
import { Topic } from './topic.js';

const upperBound = (number, { compacted }) => (compacted && number > 0
  ? html`<span title="An upper bound, because the topic is compacted">≤ ${count(number)}</span>`
  : quiet(count)(number));

const COLUMNS = [
  { label: 'Topic', sort: 'name', cell: topic => topicLink(topic.name) },
  sorted('Partitions', 'partitions', count, 'minor'),
  sorted('Messages', 'messages', upperBound),
  sorted('Size', 'bytes', quiet(bytes), 'minor'),
  sorted('In/s', 'publishedPerSecond', quiet(compact)),
  sorted('Out/s', 'deliveredPerSecond', quiet(compact), 'minor'),
  sorted('Scheduled', 'scheduled', quiet(count), 'minor'),
  sorted('Groups', 'groups', quiet(count), 'minor'),
  sorted('Lag', 'lag', upperBound, 'minor'),
  sorted('Dead', 'dead', (dead, { name }) => deadLink(dead, { topic: name }), 'minor'),
];

export default function TopicsPage({ segments: [name, tabName], query }) {
  return name
    ? html`<${Topic} key=${name} name=${name} tabName=${tabName} query=${query} />`
    : html`<${TopicList} query=${query} />`;
}

function TopicList({ query }) {
  const list = useList('topics', query, { search: query.search });
  const empty = query.search
    ? html`<${Empty} title="No topic has such a name" />`
    : html`<${Empty} title="No topics yet" command="mq topic create orders --partitions 4" />`;
  return html`
    <${Heading} title="Topics">
      ${mayOnSome('topic', 'create') && html`<${Opener} class="primary" dialog=${CreateTopic}>Create topic<//>`}
    <//>
    <${Card}>
      <div class="bar">
        <${SearchBox} label="Filter by name" query=${query} />
        <span class="muted" role="status">${list.data && plural(list.data.total, 'topic')}</span>
      </div>
      <${Loaded} from=${list}>${page => html`
        <${Table} label="Topics" columns=${COLUMNS} rows=${page.topics} sorting=${list.sorting} empty=${empty} />
        <${Pager} query=${query} list=${page} />`}
      <//>
    <//>`;
}
