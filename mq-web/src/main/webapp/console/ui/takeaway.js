/** What leaves the page: by the clipboard, or as a file. */

import { useState } from 'preact/hooks';
import { html } from './html.js';

/** Time for the browser to begin a download. */
const KEPT_MILLIS = 60_000;

async function copy(text) {
  if (navigator.clipboard) {
    return navigator.clipboard.writeText(text);
  }
  // Pages without TLS have only the older way.
  document.addEventListener('copy', event => {
    event.clipboardData.setData('text/plain', text);
    event.preventDefault();
  }, { once: true });
  return document.execCommand('copy') || Promise.reject(new Error('the browser does not copy'));
}

export function CopyButton({ text, children }) {
  const [outcome, setOutcome] = useState();
  return html`
    <button type="button" class="small" aria-live="polite" onBlur=${() => setOutcome()}
        onClick=${() => copy(text).then(() => 'Copied', () => 'Refused by the browser').then(setOutcome)}>
      ${outcome ?? children}
    </button>`;
}

export function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MILLIS);
}
