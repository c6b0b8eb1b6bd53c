import { bytes, plural } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Badge } from '../../ui/parts.js';
import { figure, Table } from '../../ui/table.js';

/** @typedef {{name: string, content: string, usedBytes: number, limitBytes: number, refusals: number}} Share */

/** @type {(shares: Share[], member: 'usedBytes' | 'limitBytes' | 'refusals') => number} */
const sum = (shares, member) => shares.reduce((total, share) => total + share[member], 0);

/** @param {number} refusals */
const warning = refusals => refusals > 0 && html` <${Badge} tone="warning">${plural(refusals, 'refusal')}<//>`;

/** @param {Share} share */
const nameOf = ({ name, content, refusals }) => html`<span title=${content}>${name}</span>${warning(refusals)}`;

const COLUMNS = [
  { label: 'Share', cell: nameOf },
  figure('Used', 'usedBytes', bytes),
  figure('Limit', 'limitBytes', bytes),
];

/**
 * A node's memory budget.
 * @param {{nodeId: string, shares: Share[]}} properties
 */
export const Memory = ({ nodeId, shares }) => html`
  <details>
    <summary>
      Memory budget: ${bytes(sum(shares, 'usedBytes'))} of ${bytes(sum(shares, 'limitBytes'))}
      ${warning(sum(shares, 'refusals'))}
    </summary>
    <${Table} label="Memory of ${nodeId}" columns=${COLUMNS} rows=${shares} />
  </details>`;
