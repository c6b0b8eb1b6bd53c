/** The two ways out for a `number` of dead letters. `which` is `{messages}`, a filter, or nothing for all. */

import { api } from '../../api/client.js';
import { FormDialog } from '../../ui/dialog.js';
import { ActionButton, Field } from '../../ui/form.js';
import { count, plural, words } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Card } from '../../ui/parts.js';
import { queuePath } from '../messages/queued.js';

/** What can be done with a redrive in each of its states. */
const ACTIONS = { running: ['stop', 'cancel'], stopped: ['resume', 'cancel'] };

const redrive = (queue, request) => api.post(`${queuePath(queue)}/redrive`, request);

export function Redrive({ queue, which, number, preview }) {
  const start = pace => redrive(queue, { ...which, ...pace }).then(() => 'The redrive has begun');
  return html`
    <${FormDialog} title="Redrive ${plural(number, 'message')}?" submit="Redrive" action=${start}>
      <p>
        ${queue.group} gets ${which ? 'them' : 'its dead and its parked messages'} again, with all their attempts. No
        other group does.
      </p>
      ${preview}
      <${Field} name="perSecond" label="Messages per second" placeholder="1000" inputmode="numeric" />
    <//>`;
}

export function Discard({ queue, which, number, preview }) {
  async function discard() {
    // The node refuses where there are more or fewer by now than the user has agreed to.
    const request = { ...which, state: queue.state, expected: number };
    const { changed } = await api.post(`${queuePath(queue)}/discard`, request);
    return `Discarded ${plural(changed, 'message')}`;
  }
  const what = plural(number, `${queue.state} message`);
  return html`
    <${FormDialog} tone="danger" title="Discard ${what}?" submit="Discard ${count(number)}" action=${discard}>
      <p>${queue.group} gives them up, and they cannot be redriven any more.</p>
      ${preview}
    <//>`;
}

export function progressOf({ state, redriven, remaining }) {
  const ofAll = remaining > 0 ? ` of ${count(redriven + remaining)}` : '';
  return state === 'none' ? undefined : `${words(state)}: ${count(redriven)}${ofAll} redriven`;
}

export const RedriveProgress = ({ queue, job, mayChange }) => progressOf(job) && html`
  <${Card}>
    <div class="bar redrive">
      <h2>Redrive</h2>
      ${job.remaining > 0 && html`
        <progress aria-label="Redriven" max=${job.redriven + job.remaining} value=${job.redriven} />`}
      <span role="status">${progressOf(job)}</span>
      ${mayChange && ACTIONS[job.state]?.map(action => html`
        <${ActionButton} class="small" action=${() => redrive(queue, { action }).then(progressOf)}>
          ${words(action)}
        <//>`)}
    </div>
  <//>`;
