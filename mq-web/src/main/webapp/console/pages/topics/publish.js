import { useState } from 'preact/hooks';
import { api, path } from '../../api/client.js';
import { FormDialog } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { html } from '../../ui/html.js';
import { contentOf, draftOf, Editor, extrasOf } from '../messages/editor.js';

const listeners = new Set();

/** Returns the function that ends the listening. */
export function onPublished(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Begins with a copy of `message`, where there is one. */
export function Publish({ topic, message }) {
  const [draft, setDraft] = useState(() => draftOf(message));
  async function publish({ to = topic, ...options }) {
    const body = { ...contentOf(draft), ...extrasOf(draft), ...options };
    const done = await api.post(path`topics/${to.trim()}/messages`, body);
    listeners.forEach(listener => listener());
    return done.scheduleId
      ? `Scheduled as ${done.scheduleId}`
      : `Published to ${done.topic}, partition ${done.partition}, offset ${done.offset}`;
  }
  return html`
    <${FormDialog} title=${message ? 'Publish again' : `Publish to ${topic}`} submit="Publish" action=${publish}>
      <${Editor} draft=${draft} onChange=${setDraft} hasKey />
      ${message && html`<${Field} name="to" label="Topic" initial=${topic} required />`}
      <details>
        <summary>Partition, delay, time to live</summary>
        <div class="fields">
          <${Field} name="partition" label="Partition" placeholder="By the key" inputmode="numeric" />
          <${Field} name="delay" label="Delay" hint="Such as 30s or 2h." />
          <${Field} name="ttl" label="Time to live" hint="Such as 5m or 7d." />
        </div>
      </details>
    <//>`;
}
