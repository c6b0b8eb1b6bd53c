/** The two ways out for dead letters: for the given `messages`, those that match a `filter`, or else all. */

import { api } from '../../api/client.js';
import { ActionButton, Field } from '../../ui/form.js';
import { count, plural, words } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Card } from '../../ui/parts.js';
import { PlanDialog } from '../../ui/plan.js';
import { queuePath } from '../messages/queued.js';
import { Nearest } from './matches.js';

/** What can be done with a redrive in each of its states. */
const ACTIONS = { running: ['stop', 'cancel'], stopped: ['resume', 'cancel'] };

const redrive = (queue, request) => api.post(`${queuePath(queue)}/redrive`, request);

const nearestIfNone = (queue, filter) => ({ effects }) =>
  filter && effects.length === 0 && html`<${Nearest} queue=${queue} filter=${filter} />`;

export function Redrive({ queue, messages, filter }) {
  const which = filter ? { ...filter, state: queue.state } : { messages };
  return html`
    <${PlanDialog} title=${filter || messages ? 'Redrive these messages?' : 'Redrive all dead and parked messages?'}
        submit="Redrive" tone="primary" send=${(pace, step) => redrive(queue, { ...which, ...pace, ...step })}
        done=${({ matched }) => `Accepted ${plural(matched, 'message')} for the redrive`}
        details=${nearestIfNone(queue, filter)}>
      <p>${queue.group} gets them again, with all their attempts. No other group does.</p>
      <${Field} name="perSecond" label="Messages per second" placeholder="1000" inputmode="numeric" />
    <//>`;
}

export function Discard({ queue, messages, filter }) {
  const send = (_, step) => api.post(`${queuePath(queue)}/discard`, { messages, ...filter, state: queue.state, ...step });
  return html`
    <${PlanDialog} title="Discard ${filter || messages ? 'these' : 'all'} ${queue.state} messages?" submit="Discard"
        send=${send} done=${({ changed }) => `Discarded ${plural(changed, 'message')}`}
        details=${nearestIfNone(queue, filter)}>
      <p>${queue.group} gives them up, and they cannot be redriven any more.</p>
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
