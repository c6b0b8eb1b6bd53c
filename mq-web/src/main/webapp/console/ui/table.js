import { html } from './html.js';

/**
 * A column is `{label, cell, look, sort}`: `cell` is a function of a row, `look` has classes such as `number`, and
 * `sort` is the name by which the node sorts. Columns that are false are left out. `sorting` is
 * `{by, isDescending, change}`.
 */
export function Table({ label, columns, rows, rowKey = row => row.name, sorting, isCurrent, empty }) {
  if (rows.length === 0) {
    return empty;
  }
  const shown = columns.filter(Boolean);
  return html`
    <div class="table" role="group" aria-label=${label} tabindex="0">
      <table>
        <thead><tr>${shown.map(column => html`<${Head} column=${column} sorting=${sorting} />`)}</tr></thead>
        <tbody>
          ${rows.map(row => html`
            <tr key=${rowKey(row)} aria-current=${isCurrent?.(row) || null}>
              ${shown.map(({ cell, look }) => html`<td class=${look}>${cell(row)}</td>`)}
            </tr>`)}
        </tbody>
      </table>
    </div>`;
}

function Head({ column: { label, look, sort }, sorting }) {
  if (!sort || !sorting) {
    return html`<th scope="col" class=${look}>${label}</th>`;
  }
  const order = sorting.isDescending ? 'descending' : 'ascending';
  return html`
    <th scope="col" class=${look} aria-sort=${sorting.by === sort ? order : null}>
      <button onClick=${() => sorting.change(sort)}>${label}</button>
    </th>`;
}

/** A column of one member's figures. `format` gets the figure and its row. */
export const figure = (label, member, format, look = '') =>
  ({ label, cell: row => format(row[member], row), look: `number ${look}` });

/** The same, by which the node can sort. */
export const sorted = (label, member, ...rest) => ({ ...figure(label, member, ...rest), sort: member });

/** The last column, of what can be done with a row. */
export const buttons = cell => ({ label: html`<span class="unseen">Actions</span>`, look: 'buttons', cell });
