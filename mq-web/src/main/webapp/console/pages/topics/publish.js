import { useState } from 'preact/hooks';
import { api, path } from '../../api/client.js';
import { FormDialog } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { contentOf, draftOf, Editor, extrasOf } from '../messages/editor.js';

const PRIORITIES = [['', 'Default'], ...[...'9876543210'].map(digit => [digit])];

const listeners = new Set();

/** Returns the function that ends the listening. */
export function onPublished(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** A copy of an expired message would be stored, but never delivered. */
function requireUnexpired(headerList) {
  const expires = headerList.findLast(({ name }) => name === 'mq.expires')?.value;
  if (/^[1-9]\d{12}$/.test(expires) && Number(expires) < Date.now()) {
    throw new Error(`the message has expired at ${time(Number(expires))}; remove or change the header mq.expires`);
  }
}

/** Begins with a copy of `message`, where there is one. */
export function Publish({ topic, message }) {
  const [draft, setDraft] = useState(() => draftOf(message));
  async function publish({ to = topic, id, priority, ...options }) {
    const body = { ...contentOf(draft), ...extrasOf(draft), ...options };
    requireUnexpired(body.headerList);
    if (priority) {
      body.headers = { 'mq.priority': priority };
    }
    // A display string (RFC 9651) can hold any character.
    const headers = id && { 'Idempotency-Key': `%"${encodeURIComponent(id)}"` };
    const done = await api.post(path`topics/${to.trim()}/messages`, body, { headers });
    listeners.forEach(listener => listener());
    if (done.duplicate) {
      const first = done.scheduleId ?? `partition ${done.partition}, offset ${done.offset}`;
      return `Duplicate of ${first}; nothing was stored`;
    }
    return done.scheduleId
      ? `Scheduled as ${done.scheduleId}`
      : `Published to ${done.topic}, partition ${done.partition}, offset ${done.offset}`;
  }
  return html`
    <${FormDialog} title=${message ? 'Publish again' : `Publish to ${topic}`} submit="Publish" action=${publish}>
      <${Editor} draft=${draft} onChange=${setDraft} hasKey hasTombstone />
      ${message && html`<${Field} name="to" label="Topic" initial=${topic} required />`}
      <details>
        <summary>Partition, delay, time to live, priority, id</summary>
        <div class="fields">
          <${Field} name="partition" label="Partition" placeholder="By the key" inputmode="numeric" />
          <${Field} name="delay" label="Delay" hint="Such as 30s or 2h." />
          <${Field} name="ttl" label="Time to live" hint="Such as 5m or 7d." />
          <${Field} name="priority" label="Priority" options=${PRIORITIES} hint="9 is the most urgent." />
          <${Field} name="id" label="Deduplication id" hint="A repeat within the topic's window stores nothing." />
        </div>
      </details>
    <//>`;
}
