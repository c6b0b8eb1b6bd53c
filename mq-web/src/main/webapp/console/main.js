/**
 * The console. `api` talks to the node, `ui` has the parts that pages are made of, `frame` is round every page, and
 * `pages` has a folder for each, which is loaded when it is first shown.
 */

import { render } from 'preact';
import * as provider from './api/provider.js';
import { me, resume } from './api/session.js';
import { Frame, restoreTheme } from './frame/frame.js';
import { html } from './ui/html.js';
import { Empty } from './ui/parts.js';

const RETRY_MILLIS = 2000;

const show = view => render(view, document.getElementById('console'));
const showFrame = () => show(html`<${Frame} onSignIn=${showSignIn} />`);

async function showSignIn() {
  const [{ SignIn }, offered] = await Promise.all([import('./frame/sign-in.js'), provider.find()]);
  show(html`<${SignIn} provider=${offered} failure=${provider.takeFailure()} onDone=${showFrame} />`);
}

async function start() {
  try {
    await resume();
    await (me && (me.name || !provider.hasFailure()) ? showFrame() : showSignIn());
  } catch (problem) {
    show(html`<main><${Empty} title="Waiting for the node">${problem.message}<//></main>`);
    setTimeout(start, RETRY_MILLIS);
  }
}

/**
 * Ignores the second click of a double click, and the repeats of a held Enter key. By then the button may mean
 * something else, as Resume after Stop, or another button may be in its place.
 */
function ignoreRepeat(event) {
  const isRepeat = event.type === 'click'
    ? event.detail > 1 && event.target.closest('button')
    : event.repeat && event.key === 'Enter' && !event.target.closest('textarea');
  if (isRepeat) {
    event.preventDefault();
    event.stopPropagation();
  }
}

addEventListener('click', ignoreRepeat, { capture: true });
addEventListener('keydown', ignoreRepeat, { capture: true });
restoreTheme();
start();
