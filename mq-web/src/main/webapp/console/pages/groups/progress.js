import { withQuery } from '../../api/client.js';
import { mayOnCluster, mayOnSome } from '../../api/rights.js';
import { link } from '../../frame/router.js';
import { Charts } from '../../ui/chart.js';
import { deadLink, lagOf, lagTimeOf, quiet, topicLink } from '../../ui/figures.js';
import { count, span, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Card, Empty, Text } from '../../ui/parts.js';
import { buttons, figure, Table } from '../../ui/table.js';

const CHARTS = {
  lag: { title: 'Lag', unit: 'messages' },
  lagSeconds: { title: 'Behind by', format: span, tone: 'warning' },
  consumedPerSecond: { title: 'Consumed', unit: 'per second', tone: 'good' },
};

const TOPIC = { label: 'Topic', look: 'short', cell: row => topicLink(row.topic) };

const consume = (name, [topic = 'TOPIC']) => `mq consume ${topic} --group ${name}`;

/** The ways to lose a message. Most queues have none, so each column appears only when it has a count. */
const LOSSES = { skipped: 'Skipped', removed: 'Deleted unsettled', deadDeleted: 'Deleted dead' };

const queueColumns = (group, queues) => [
  TOPIC,
  figure('Ready', 'ready', quiet(count)),
  figure('Leased', 'leased', quiet(count)),
  figure('Delayed', 'delayed', quiet(count)),
  figure('Blocked', 'blocked', quiet(count)),
  figure('Prepared', 'prepared', quiet(count)),
  figure('Parked', 'parked', (parked, { topic }) => deadLink(parked, { group, topic, state: 'parked' })),
  figure('Dead', 'dead', (dead, { topic }) => deadLink(dead, { group, topic })),
  figure('Expired', 'expired', quiet(count)),
  ...Object.entries(LOSSES).map(([member, label]) =>
    queues.some(queue => queue[member] > 0) && figure(label, member, quiet(count))),
  figure('Acknowledged', 'acknowledged', quiet(count)),
];

const whyLink = group => ({ topic, partition, committedOffset, endOffset, lag }) => lag > 0 && html`
  <a href=${withQuery(link`groups/${group}/why`, { topic, partition, offset: committedOffset ?? endOffset - lag })}>
    Why?
  </a>`;

const partitionColumns = (group, hasOwners) => [
  TOPIC,
  figure('Partition', 'partition', count),
  figure('Committed', 'committedOffset', count, 'minor'),
  figure('End', 'endOffset', count, 'minor'),
  { label: 'Lag', look: 'number', cell: lagOf },
  { label: 'Behind by', look: 'number', cell: lagTimeOf },
  hasOwners
    && { label: 'Member', look: 'minor short muted', cell: row => html`<${Text} value=${row.consumerId ?? '–'} />` },
  mayOnSome('topic', 'consume') && buttons(whyLink(group)),
];

export const Progress = ({ name, group, topics }) => html`
  ${group.topics.length > 0 && html`
    <${Card} title="Queues">
      <${Table} label="Queues" columns=${queueColumns(name, group.topics)} rows=${group.topics} />
    <//>`}
  <${Card} title="Partitions">
    <${Table} label="Partitions" columns=${partitionColumns(name, group.ackMode !== 'QUEUE')} rows=${group.partitions}
        empty=${html`<${Empty} title="It has read nothing yet" command=${consume(name, topics)} />`} />
    ${group.compactedTopics && html`
      <p class="muted">Lag is an upper bound in compacted topics: ${group.compactedTopics.join(', ')}.</p>`}
  <//>
  <${Charts} subject=${{ group: name }} latest=${group} charts=${CHARTS} />`;

/** The API lists a consumer once for each of its topics. */
function consumersOf(members) {
  const consumers = new Map();
  for (const member of members) {
    const consumer = consumers.get(member.consumerId) ?? { ...member, topics: [] };
    consumer.topics.push(member);
    consumers.set(member.consumerId, consumer);
  }
  return [...consumers.values()];
}

const clientOf = ({ client, connection }) => (connection && mayOnCluster('describe')
  ? html`<a href=${link`connections/${connection}`}><${Text} value=${client} /></a>`
  : html`<${Text} value=${client} />`);

const assignmentOf = ({ topic, partitions }) => (topic
  ? html`<div>${topicLink(topic)} ${partitions.join(', ')}</div>`
  : '–');

const MEMBER_COLUMNS = [
  { label: 'Member', cell: member => html`<${Text} value=${member.consumerId} />` },
  { label: 'Client', cell: clientOf },
  { label: 'User', look: 'minor short', cell: member => html`<${Text} value=${member.user ?? '–'} />` },
  { label: 'Version', look: 'minor short muted', cell: member => html`<${Text} value=${member.clientVersion ?? '–'} />` },
  { label: 'Topics and partitions', look: 'prose', cell: member => member.topics.map(assignmentOf) },
  { label: 'Joined', look: 'muted', cell: member => time(member.joinedAt) },
];

export const Members = ({ name, group, topics }) => html`
  <${Card}>
    <${Table} label="Members" columns=${MEMBER_COLUMNS} rows=${consumersOf(group.members)}
        empty=${html`<${Empty} title="Nobody is connected" command=${consume(name, topics)} />`} />
  <//>`;
