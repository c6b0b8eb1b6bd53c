/** Lists that the node filters, sorts and pages, as the address says. */

import { useEffect, useRef, useState } from 'preact/hooks';
import { withQuery } from '../api/client.js';
import { usePolled } from '../api/polling.js';
import { linkWith, setQuery } from '../frame/router.js';
import { count } from './format.js';
import { html } from './html.js';

export const PAGE_SIZE = 50;

const TYPING_MILLIS = 150;

/** Returns what `usePolled` does, and the `sorting` of a table. */
export function useList(target, { sort = 'name', order, page }, filters) {
  const isDescending = order ? order === 'desc' : sort !== 'name';
  const reversed = isDescending ? 'asc' : 'desc';
  const change = by => setQuery({ sort: by, order: by === sort ? reversed : '', page: '' });
  const polled = usePolled(withQuery(target, { ...filters, sort, order, pageSize: PAGE_SIZE, pageToken: page }));
  return { ...polled, sorting: { by: sort, isDescending, change } };
}

export function SearchBox({ label, query }) {
  const input = useRef();
  const timer = useRef();
  useEffect(() => {
    if (document.activeElement !== input.current) {
      input.current.value = query.search ?? '';
    }
  }, [query.search]);
  useEffect(() => () => clearTimeout(timer.current), []);
  function onInput() {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => setQuery({ search: input.current.value.trim(), page: '' }), TYPING_MILLIS);
  }
  return html`<input ref=${input} type="search" aria-label=${label} placeholder=${label} onInput=${onInput} />`;
}

/** Sets the parameter `name`. `options` are pairs of value and label. */
export const Choice = ({ label, name, query, options }) => html`
  <select aria-label=${label} value=${query[name] ?? options[0][0]}
      onChange=${event => setQuery({ [name]: event.target.value, page: '' })}>
    ${options.map(([value, shown = value]) => html`<option value=${value}>${shown}</option>`)}
  </select>`;

/** The node's tokens lead only forward, so this remembers the way back. */
export function Pager({ query: { page = '' }, list: { total, nextPageToken } }) {
  const [before] = useState(new Map());
  return (page || nextPageToken) && html`
    <div class="bar">
      <span class="muted">${total !== undefined && `${count(total)} in all`}</span>
      <div class="actions">
        ${page && html`
          <a class="button small" href=${linkWith({ page: before.get(page) })}>
            ${before.has(page) ? 'Previous' : 'First'}
          </a>`}
        ${nextPageToken && nextPageToken !== page && html`
          <a class="button small" href=${linkWith({ page: nextPageToken })}
              onClick=${() => before.set(nextPageToken, page)}>Next</a>`}
      </div>
    </div>`;
}
