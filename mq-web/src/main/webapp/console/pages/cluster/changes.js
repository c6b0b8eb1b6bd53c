/** What operators do with a cluster, each with what will happen. */

import { api, path } from '../../api/client.js';
import { Confirmation, Dialog, FormDialog } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { plural } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { CopyButton } from '../../ui/takeaway.js';

export const shardsLedBy = (cluster, nodeId) => cluster.shards.filter(shard => shard.leader === nodeId);

/** The nodes that could lead a shard in the place of its leader. */
export const successors = (cluster, shard) => cluster.nodes
  .filter(node => node.present && !node.draining)
  .map(node => node.nodeId)
  .filter(nodeId => shard.replicas.some(replica => replica.nodeId === nodeId && replica.role === 'FOLLOWER'));

export const resume = nodeId => api.post(path`cluster/nodes/${nodeId}/resume`).then(() => `${nodeId} may lead again`);

export function Drain({ nodeId, cluster }) {
  const led = shardsLedBy(cluster, nodeId).length;
  const drain = () => api.post(path`cluster/nodes/${nodeId}/drain`).then(() => `Drained ${nodeId}`);
  return html`
    <${Confirmation} title="Drain ${nodeId}?" submit="Drain" tone="primary" action=${drain}>
      ${led > 0 ? `It hands ${plural(led, 'shard')} over to other nodes. ` : 'It leads no shard, so nothing moves. '}
      It keeps its data and leads nothing until it is resumed or restarted, so you can stop it without a gap.
    <//>`;
}

export function Remove({ nodeId, cluster }) {
  const left = cluster.nodes.filter(node => node.present && node.nodeId !== nodeId).length;
  const remove = () => api.delete(path`cluster/nodes/${nodeId}`).then(() => `Removed ${nodeId}`);
  return html`
    <${Confirmation} title="Remove ${nodeId} for good?" submit="Remove" name=${nodeId} action=${remove}>
      The cluster goes on with ${plural(left, 'node')}${left < 3 ? ', and stops when it loses one more. ' : '. '}
      A removed node can come back only with an empty data directory.
    <//>`;
}

export function MoveLeader({ shard, cluster }) {
  async function move({ nodeId }) {
    await api.put(path`cluster/shards/${shard.name}/leader`, { nodeId });
    return `${nodeId} leads shard ${shard.name}`;
  }
  return html`
    <${FormDialog} title="Move the leader of shard ${shard.name}" submit="Move" action=${move}>
      <p>No data moves. The shard's clients wait for a moment, and go on at the new leader.</p>
      <${Field} name="nodeId" label="New leader" options=${successors(cluster, shard).map(nodeId => [nodeId])} />
    <//>`;
}

export const FinishUpgrade = () => html`
  <${Confirmation} title="Finish the upgrade?" submit="Finish"
      action=${() => api.post('cluster/upgrade').then(() => 'The upgrade has ended')}>
    All features of this version are switched on, and no node can go back to the version before.
  <//>`;

const START = `mq server --node-id NAME --data-dir DIRECTORY \\
  --addr HOST:50051 --http-addr HOST:8080 \\
  --cluster-addr HOST:7800 --cluster-seeds SEEDS`;

export const AddNode = ({ cluster }) => html`
  <${Dialog} title="Add a node">
    ${!cluster.clusterId && html`<p>This node is alone. Restart it with the last two options first.</p>`}
    <p>Start the new node with a name of its own, an empty data directory, and the seeds of the others:</p>
    <code class="command">${START}</code>
    <p>It fetches all data while the others serve, and shows here when it is a member.</p>
    <div class="actions"><${CopyButton} text=${START}>Copy command<//></div>
  <//>`;
