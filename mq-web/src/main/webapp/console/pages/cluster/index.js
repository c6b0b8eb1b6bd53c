import { usePolled } from '../../api/polling.js';
import { mayOnCluster } from '../../api/rights.js';
import { Opener } from '../../ui/dialog.js';
import { ActionButton } from '../../ui/form.js';
import { bytes, compact, count, plural, share, span, words } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Badge, Card, Empty, Facts, Heading, Loaded, Notice } from '../../ui/parts.js';
import { buttons, Table } from '../../ui/table.js';
import { AddNode, Drain, FinishUpgrade, MoveLeader, Remove, resume, shardsLedBy, successors } from './changes.js';
import { Memory } from './memory.js';

const ROLE_TONES = { LEADER: 'accent', ABSENT: 'critical' };

export default function ClusterPage() {
  const polled = usePolled('cluster');
  const cluster = polled.data;
  const mayAlter = cluster && mayOnCluster('alter');
  const isUpgrading = cluster?.featureLevel < cluster?.featureLevelKnown;
  return html`
    <${Heading} title="Cluster">
      ${mayAlter && isUpgrading && html`<${Opener} dialog=${FinishUpgrade}>Finish upgrade<//>`}
      ${mayAlter && html`<${Opener} dialog=${AddNode} with=${{ cluster }}>Add node<//>`}
    <//>
    <${Loaded} from=${polled}>${() => html`
      <${Facts} look="figures" of=${{
        'Nodes': share(cluster.nodes, node => node.present),
        'Shards led': cluster.clusterId && share(cluster.shards, shard => shard.leader),
        'Coordinator': cluster.clusterId && (cluster.coordinator ?? '–'),
        'Feature level': `${cluster.featureLevel} of ${cluster.featureLevelKnown}`,
      }} />
      <div class="nodes">
        ${cluster.nodes.map(node => html`<${Node} key=${node.nodeId} node=${node} cluster=${cluster} />`)}
      </div>
      <${cluster.clusterId ? Shards : Alone} cluster=${cluster} />`}
    <//>`;
}

const Alone = () => html`
  <${Card}>
    <${Empty} title="This node runs alone" command="mq cluster dev">
      Three nodes go on when one of them is lost. Try them on one machine:
    <//>
  <//>`;

function NodeState({ node }) {
  if (!node.present) {
    return html`<${Badge} tone="critical">Absent<//>`;
  }
  if (node.draining || node.problems.length > 0) {
    return html`<${Badge} tone="warning">${node.draining ? 'Drained' : 'Has problems'}<//>`;
  }
  return html`<${Badge} tone="good">Ready<//>`;
}

function Node({ node, cluster }) {
  const { nodeId } = node;
  const opener = (verb, dialog) => html`
    <${Opener} class="small" aria-label="${verb} ${nodeId}" dialog=${dialog} with=${{ nodeId, cluster }}>${verb}<//>`;
  return html`
    <${Card} title=${nodeId} aside=${html`<${NodeState} node=${node} />`}>
      ${node.problems.map(problem => html`<${Notice} text=${problem} />`)}
      <${Facts} of=${{
        'Zone': node.zone,
        'Leads': cluster.clusterId && plural(shardsLedBy(cluster, nodeId).length, 'shard'),
        'Disk free': bytes(node.usableDiskBytes),
        'Consumers': count(node.subscriptions),
        'Out/s': compact(node.deliveredPerSecond),
        'gRPC': node.grpcAddress,
        'HTTP': node.httpAddress,
        'Version': node.version,
        'Uptime': span(node.uptimeSeconds),
      }} />
      ${node.memory && html`<${Memory} nodeId=${nodeId} shares=${node.memory} />`}
      ${cluster.nodes.length > 1 && mayOnCluster('alter') && html`
        <div class="bar">
          ${node.present && !node.draining && opener('Drain', Drain)}
          ${node.present && node.draining && html`
            <${ActionButton} class="small" aria-label="Resume ${nodeId}" action=${() => resume(nodeId)}>Resume<//>`}
          ${opener('Remove', Remove)}
        </div>`}
    <//>`;
}

const Replica = ({ role, lagEntries }) => role && html`
  <${Badge} tone=${ROLE_TONES[role]}>${words(role)}<//>
  ${lagEntries > 0 && html` <small>${count(lagEntries)} behind</small>`}`;

function Shards({ cluster }) {
  const columns = [
    { label: 'Shard', cell: shard => shard.name },
    { label: 'Term', look: 'minor', cell: shard => shard.term },
    ...cluster.nodes.map(({ nodeId, zone }) => ({
      label: zone ? `${nodeId} (${zone})` : nodeId,
      cell: shard => html`<${Replica} ...${shard.replicas.find(replica => replica.nodeId === nodeId)} />`,
    })),
    mayOnCluster('alter') && buttons(shard => successors(cluster, shard).length > 0 && html`
      <${Opener} class="small" aria-label="Move leader of shard ${shard.name}" dialog=${MoveLeader}
          with=${{ shard, cluster }}>Move leader<//>`),
  ];
  return html`<${Card} title="Shards"><${Table} label="Shards" columns=${columns} rows=${cluster.shards} /><//>`;
}
