import { render } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Field, Form } from './form.js';
import { html } from './html.js';
import { Icon, Text } from './parts.js';

const host = document.getElementById('dialog');

/** Shows a component that makes a {@link Dialog}. Its properties stay as they are while the page behind it changes. */
export function openDialog(component, properties) {
  closeDialog();
  render(html`<${component} ...${properties} />`, host);
}

export function closeDialog() {
  // The browser gives the focus back to where it was.
  host.querySelector('dialog')?.close();
  render(null, host);
  if (document.activeElement === document.body) {
    document.querySelector('main')?.focus({ preventScroll: true });
  }
}

addEventListener('hashchange', () => host.hasChildNodes() && closeDialog());

export function Dialog({ title, children }) {
  const dialog = useRef();
  useLayoutEffect(() => dialog.current.showModal(), []);
  return html`
    <dialog ref=${dialog} aria-labelledby="dialog-title" onCancel=${closeDialog}>
      <h2 id="dialog-title"><${Text} value=${title} /></h2>
      ${children}
      <button class="quiet close" aria-label="Close" onClick=${closeDialog}><${Icon} name="close" /></button>
    </dialog>`;
}

/** A form that closes when it has done its work. */
export const FormDialog = ({ title, children, ...form }) => html`
  <${Dialog} title=${title}>
    <${Form} label=${title} onDone=${closeDialog} onCancel=${closeDialog} ...${form}>${children}<//>
  <//>`;

export function TypedName({ name }) {
  useLayoutEffect(() => host.querySelector('[name="typed"]').focus(), []);
  return html`<${Field} name="typed" label="Type ${name} to confirm" required />`;
}

export function requireName(name, typed) {
  if (typed?.trim() !== name) {
    throw new Error(`that is another name; type ${name} to go on`);
  }
}

/** Says what will happen before it does. What cannot be undone has a `name`, which has to be typed. */
export function Confirmation({ name, action, children, ...dialog }) {
  function confirmed({ typed }) {
    requireName(name, typed);
    return action();
  }
  return html`
    <${FormDialog} tone="danger" action=${confirmed} ...${dialog}>
      <p>${children}</p>
      ${name && html`<${TypedName} name=${name} />`}
    <//>`;
}

/** A button that opens a dialog, with the properties that it has in `with`. */
export const Opener = ({ dialog, with: properties, children, ...attributes }) => html`
  <button type="button" aria-haspopup="dialog" onClick=${() => openDialog(dialog, properties)} ...${attributes}>
    ${children}
  </button>`;
