import { bytes, plural } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Badge } from '../../ui/parts.js';
import { figure, Table } from '../../ui/table.js';

/** @typedef {{name: string, content: string, usedBytes: number, limitBytes: number, refusals: number}} Share */

/** @param {Share} share */
const nameOf = ({ name, content, refusals }) => html`
  <span title=${content}>${name}</span>
  ${refusals > 0 && html` <${Badge} tone="warning">${plural(refusals, 'refusal')}<//>`}`;

const COLUMNS = [
  { label: 'Memory', cell: nameOf },
  figure('Used', 'usedBytes', bytes),
  figure('Limit', 'limitBytes', bytes),
];

/**
 * A node's memory budget.
 * @param {{nodeId: string, shares: Share[]}} properties
 */
export const Memory = ({ nodeId, shares }) => html`
  <${Table} label="Memory of ${nodeId}" columns=${COLUMNS} rows=${shares} />`;
