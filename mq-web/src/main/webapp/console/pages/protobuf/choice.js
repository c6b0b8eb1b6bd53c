/** The protobuf type that the user has chosen for a topic. It stays in this browser, and never reaches a node. */

import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { closeDialog, FormDialog, Opener } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { bytes, visible } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Failure } from '../../ui/parts.js';
import { decode } from './decode.js';
import { HOW_TO_BUILD, messageTypesOf, readSchema } from './schema.js';

/** @typedef {{schema: import('./schema.js').Schema, type: string}} Choice */

/** Larger than real schemas, and small enough that a wrong file does not freeze the page. */
const FILE_BYTES_MAX = 16 << 20;

const CHANGED = 'mq-protobuf';

/** @param {string} topic */
const keyOf = topic => `mq.protobuf.${topic}`;

/** @type {(topic: string, choice?: Choice) => void} */
function store(topic, choice) {
  try {
    if (choice) {
      localStorage.setItem(keyOf(topic), JSON.stringify(choice));
    } else {
      localStorage.removeItem(keyOf(topic));
    }
  } catch {
    throw new Error("the browser's storage is full; use a smaller descriptor set, or stop decoding another topic");
  }
  dispatchEvent(new Event(CHANGED));
}

/** @returns {Choice | null} */
export function useProtobuf(topic = '') {
  const [change, setChange] = useState({});
  useLayoutEffect(() => {
    addEventListener(CHANGED, setChange);
    return () => removeEventListener(CHANGED, setChange);
  }, []);
  return useMemo(() => JSON.parse(localStorage.getItem(keyOf(topic)) ?? 'null'), [topic, change]);
}

/**
 * Returns the payload as JSON text or the reason why it cannot be decoded, and neither without a choice.
 *
 * @type {(choice: Choice | null, payload: Uint8Array, isCut: boolean) => {json?: string, problem?: string}}
 */
export function tryDecode(choice, payload, isCut) {
  try {
    return choice ? { json: JSON.stringify(decode(choice.schema, `.${choice.type}`, payload, { isCut })) } : {};
  } catch (failure) {
    return { problem: `the payload is not a valid ${choice?.type}: ${/** @type {Error} */ (failure).message}` };
  }
}

/** @param {File} file */
async function schemaIn(file) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error(`a descriptor set may have at most ${bytes(FILE_BYTES_MAX)}; build it from fewer files`);
  }
  return readSchema(new Uint8Array(await file.arrayBuffer()));
}

/** @param {{topic: string, choice: Choice | null}} properties */
function ProtobufDialog({ topic, choice }) {
  const [{ schema, problem }, setState] = useState(/** @type {Partial<Choice> & {problem?: Error}} */ (choice ?? {}));
  const types = schema ? messageTypesOf(schema) : [];
  /** @param {{target: {files: FileList}}} event */
  const load = ({ target: { files } }) => files.length > 0 && schemaIn(files[0])
    .then(read => setState({ schema: read }), failure => setState({ problem: failure }));
  /** @param {{type: string}} values */
  function apply({ type }) {
    if (!schema) {
      throw new Error('choose a descriptor set first');
    }
    store(topic, { schema, type });
  }
  function stop() {
    store(topic);
    closeDialog();
  }
  return html`
    <${FormDialog} title="Decode protobuf" submit="Decode" action=${apply}>
      <div class="field">
        <label for="descriptor-set">Descriptor set</label>
        <input id="descriptor-set" type="file" aria-describedby="descriptor-set-hint" onChange=${load} />
        <small id="descriptor-set-hint">Create it with ${HOW_TO_BUILD}. It stays in this browser.</small>
      </div>
      <${Failure} problem=${problem} />
      ${schema && html`
        <${Field} key=${types.join()} name="type" label="Message type" options=${types.map(type => [type, visible(type)])}
            initial=${types.find(type => type === choice?.type)} />`}
      ${choice && html`<div><button type="button" class="small" onClick=${stop}>Stop decoding</button></div>`}
    <//>`;
}

/** @param {{topic: string, look?: string}} properties */
export function ProtobufButton({ topic, look }) {
  const choice = useProtobuf(topic);
  return html`
    <${Opener} class=${look} dialog=${ProtobufDialog} with=${{ topic, choice }}>
      Protobuf${choice && `: ${visible(choice.type.replace(/.*\./, ''), 24)}`}
    <//>`;
}
