/** What the browser and the tail look for. */

import { useState } from 'preact/hooks';
import { go, linkWith } from '../../frame/router.js';
import { Field } from '../../ui/form.js';
import { readTime } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { ROW_BYTES_MAX } from '../messages/fields.js';

export const BY_CONTENT = [
  { name: 'key', label: 'Key' },
  { name: 'header', label: 'Header', placeholder: 'name=value' },
  { name: 'filter', label: 'Selector', placeholder: 'amount > 100' },
  { name: 'partition', label: 'Partition', placeholder: 'All', inputmode: 'numeric' },
];

export const BY_PLACE = [
  { name: 'since', label: 'Since', placeholder: '15m' },
  { name: 'until', label: 'Until', placeholder: 'YYYY-MM-DD hh:mm' },
  { name: 'fromOffset', label: 'From offset', inputmode: 'numeric' },
  { name: 'toOffset', label: 'To offset', inputmode: 'numeric' },
  { name: 'order', label: 'Order', options: [['', 'Newest first'], ['oldest', 'Oldest first']] },
];

/** Those parameters of the address that are criteria. */
export const criteriaIn = (query, fields) => Object.fromEntries(
  ['text', ...fields.map(field => field.name)].filter(name => query[name]).map(name => [name, query[name]]));

/** As the node takes them. Throws where a time is none. */
export function parametersOf({ header, since, until, ...rest }) {
  const parameters = new URLSearchParams({
    ...rest,
    ...(since && { since: readTime(since) }),
    ...(until && { until: readTime(until) }),
    truncate: ROW_BYTES_MAX,
  });
  if (header) {
    const [name, ...value] = header.split('=');
    parameters.set(`header.${name}`, value.join('='));
  }
  return parameters;
}

/** Puts the criteria into the address, or calls `onRepeat` where they are there already. */
export function CriteriaForm({ fields, criteria, submit, onRepeat, children }) {
  const used = fields.filter(field => criteria[field.name]).length;
  const [isOpen, setOpen] = useState(used > 0);
  function apply(event) {
    event.preventDefault();
    const typed = Object.fromEntries(new FormData(event.currentTarget));
    if (linkWith(typed) === linkWith({})) {
      onRepeat?.();
    } else {
      go(linkWith({ ...typed, message: '' }));
    }
  }
  return html`
    <form class="criteria" role="search" onSubmit=${apply}>
      <div class="actions">
        <${Field} name="text" type="search" label="Text" placeholder="Text in payload, key or headers"
            initial=${criteria.text} />
        <button type="button" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>
          Filters${used > 0 && ` (${used})`}
        </button>
        <button type="submit">${submit}</button>
        ${children}
      </div>
      <div class="fields" hidden=${!isOpen}>
        ${fields.map(field => html`<${Field} ...${field} initial=${criteria[field.name]} />`)}
      </div>
    </form>`;
}
