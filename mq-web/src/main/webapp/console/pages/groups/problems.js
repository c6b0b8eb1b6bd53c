/** Shows a group's problems in as few notices as possible, so that its tables stay in view. */

import { withQuery } from '../../api/client.js';
import { html } from '../../ui/html.js';
import { Notice } from '../../ui/parts.js';

/** The start of the broker's text for a paused partition. */
const PAUSE = /^partition (\d+) (of topic '[^']+') is paused/;

/**
 * Joins the pauses that differ only in their partition.
 * @param {string[]} problems
 */
function merged(problems) {
  /** @type {Map<string, string[]>} */
  const similar = new Map();
  for (const problem of problems) {
    const key = problem.replace(PAUSE, '$2 are paused');
    similar.set(key, [...similar.get(key) ?? [], problem]);
  }
  return [...similar].map(([key, texts]) => (texts.length > 1 && PAUSE.test(texts[0])
    ? `partitions ${texts.map(text => PAUSE.exec(text)?.[1]).join(', ')} ${key}`
    : texts[0]));
}

/** @param {{name: string, problems: string[], hasDead: boolean}} props */
export const Problems = ({ name, problems, hasDead }) => merged(problems).map(text => html`
  <${Notice} text=${text.replace(/\.?$/, '.')}>
    ${hasDead && html`<a href=${withQuery('#/dead-letters', { group: name })}>Dead letters</a>`}
  <//>`);
