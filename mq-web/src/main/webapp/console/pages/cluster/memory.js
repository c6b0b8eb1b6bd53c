import { usePolled } from '../../api/polling.js';
import { bytes, count } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Card } from '../../ui/parts.js';
import { figure, Table } from '../../ui/table.js';

/** @typedef {{name: string, content: string, usedBytes: number, limitBytes: number, refusals: number}} Share */

/** @type {{label: string, look?: string, cell: (share: Share) => unknown}[]} */
const COLUMNS = [
  { label: 'Share', cell: share => share.name },
  { label: 'Holds', look: 'minor', cell: share => share.content },
  figure('Used', 'usedBytes', bytes),
  figure('Limit', 'limitBytes', bytes),
  figure('Refusals', 'refusals', count),
];

/** The memory budget of the node that serves the console. */
export function Memory() {
  const { data: node } = /** @type {{data?: {nodeId: string, memory: Share[]}}} */ (usePolled('node'));
  return node && html`
    <${Card} title="Memory of ${node.nodeId}">
      <${Table} label="Memory" columns=${COLUMNS} rows=${node.memory} />
    <//>`;
}
