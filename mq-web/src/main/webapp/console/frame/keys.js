import { Dialog, openDialog } from '../ui/dialog.js';
import { html } from '../ui/html.js';
import { Facts } from '../ui/parts.js';
import { Finder } from './finder.js';
import { offeredPages } from './pages.js';
import { go } from './router.js';

/** Speech input types single keys by accident, so they can be switched off. Source: WCAG 2.2, 2.1.4. */
const OFF = 'mq.keys-off';

export const find = () => openDialog(Finder);
export const listKeys = () => openDialog(Keys);

let isAfterG = false;

export function onKey(event) {
  const isTyping = event.target.closest('input, textarea, select, dialog');
  if (isTyping || event.ctrlKey || event.metaKey || event.altKey || localStorage.getItem(OFF)) {
    return;
  }
  const page = isAfterG && offeredPages().find(each => each.key === event.key);
  isAfterG = !page && event.key === 'g';
  const action = page ? () => go(`#/${page.name}`) : { '/': find, '?': listKeys }[event.key];
  if (action) {
    event.preventDefault();
    action();
  }
}

const Keys = () => html`
  <${Dialog} title="Keys">
    <${Facts} of=${{
      'Search topics and groups': html`<kbd>/</kbd>`,
      ...Object.fromEntries(offeredPages().map(page => [page.label, html`<kbd>g</kbd> then <kbd>${page.key}</kbd>`])),
      'Close a dialog': html`<kbd>Esc</kbd>`,
      'This list': html`<kbd>?</kbd>`,
    }} />
    <label class="actions">
      <input type="checkbox" checked=${!localStorage.getItem(OFF)}
          onChange=${event => localStorage.setItem(OFF, event.target.checked ? '' : 'true')} /> Use these keys
    </label>
  <//>`;
