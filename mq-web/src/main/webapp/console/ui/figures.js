/** How topics and groups look in every table. */

import { withQuery } from '../api/client.js';
import { link } from '../frame/router.js';
import { count, span, words } from './format.js';
import { html } from './html.js';
import { Badge } from './parts.js';

const STATE_TONES = { active: 'good', waiting: 'warning', stuck: 'critical' };
const TRENDS = { rising: { arrow: '↗', tone: 'warning' }, falling: { arrow: '↘', tone: 'good' } };

export const topicLink = name => html`<a href=${link`topics/${name}`} title=${name}>${name}</a>`;
export const groupLink = name => html`<a href=${link`groups/${name}`} title=${name}>${name}</a>`;
export function stateOf({ state, stalls, pause }) {
  if (pause) {
    return html`<${Badge}>Paused<//>`;
  }
  return stalls?.length > 0
    ? html`<span title=${stalls[0].description}><${Badge} tone="critical">Stalled<//></span>`
    : html`<${Badge} tone=${STATE_TONES[state]}>${words(state)}<//>`;
}

/** Zeros step back, so that the eye finds the rest. */
export const quiet = format => value => (value ? format(value) : html`<span class="muted">${format(value)}</span>`);

export const lagTimeOf = ({ lag, lagSeconds }) => quiet(span)(lag > 0 ? lagSeconds : undefined);

export const lagOf = ({ lag, trend }) => html`
  ${TRENDS[trend] && html`
    <span class="toned ${TRENDS[trend].tone}" role="img" aria-label=${trend} title=${trend}>
      ${TRENDS[trend].arrow}${' '}
    </span>`}
  ${quiet(count)(lag)}`;

export const deadLettersAt = ({ group, topic, state }) => (group && topic
  ? withQuery(link`dead-letters/${group}/${topic}`, { state })
  : withQuery('#/dead-letters', { group, topic }));

/** A number of dead or parked messages that leads to them. */
export const deadLink = (number, where) => (number > 0
  ? html`<a class="dead toned critical" href=${deadLettersAt(where)}>${count(number)}</a>`
  : quiet(count)(0));
