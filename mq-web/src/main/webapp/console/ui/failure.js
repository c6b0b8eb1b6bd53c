/** Shows the failures that have no form to appear in, above the page and its dialog, until the user closes them. */

import { render } from 'preact';
import { html } from './html.js';
import { Notice } from './parts.js';

const host = /** @type {HTMLElement} */ (document.getElementById('failure'));

/** @type {string[]} */
let failures = [];

function forget() {
  failures = [];
  render(null, host);
}

/**
 * @param {string} action the title of the dialog, or the label of the button
 * @param {Error} problem
 */
export function showFailure(action, problem) {
  failures.push(`${action.replace(/\?$/, '')}: ${problem.message}`);
  render(html`
    <dialog role="alertdialog" aria-labelledby="failure-title" onClose=${forget}>
      <h2 id="failure-title">An action has failed</h2>
      ${failures.map(text => html`<${Notice} tone="critical" text=${text} />`)}
      <form class="form" method="dialog"><div class="actions"><button class="primary">Close</button></div></form>
    </dialog>`, host);
  host.querySelector('dialog')?.showModal();
}
