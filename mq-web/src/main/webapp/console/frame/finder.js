import { useLayoutEffect, useState } from 'preact/hooks';
import { withQuery } from '../api/client.js';
import { usePolled } from '../api/polling.js';
import { closeDialog, Dialog } from '../ui/dialog.js';
import { html } from '../ui/html.js';
import { Failure, Icon } from '../ui/parts.js';
import { go, link } from './router.js';

const EACH_MAX = 6;

function moveFocus(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step) {
    event.preventDefault();
    const stops = [...event.currentTarget.querySelectorAll('input, a')];
    stops.at((stops.indexOf(event.target) + step) % stops.length).focus();
  }
}

/** Leads to a topic or group by a part of its name. */
export function Finder() {
  const [{ search, isEntered }, setState] = useState({ search: '' });
  const topics = usePolled(withQuery('topics', { search, pageSize: EACH_MAX }));
  const groups = usePolled(withQuery('groups', { search, pageSize: EACH_MAX }));
  const isAnswered = !topics.isStale && !groups.isStale;
  const found = [
    ...topics.data?.topics.map(({ name }) => ({ name, kind: 'topic', href: link`topics/${name}` })) ?? [],
    ...groups.data?.groups.map(name => ({ name, kind: 'group', href: link`groups/${name}` })) ?? [],
  ].sort((a, b) => (b.name === search) - (a.name === search));
  // Quick fingers press Enter before the answer is there.
  useLayoutEffect(() => {
    if (isEntered && isAnswered && found.length > 0) {
      go(found[0].href);
      queueMicrotask(closeDialog);
    }
  });
  return html`
    <${Dialog} title="Search">
      <div class="stack" onKeyDown=${moveFocus}>
        <input aria-label="Topic or group" placeholder="Topic or group" spellcheck=${false}
            onInput=${event => setState({ search: event.target.value.trim() })}
            onKeyDown=${event => event.key === 'Enter' && setState({ search, isEntered: true })} />
        <${Failure} problem=${topics.problem ?? groups.problem} />
        <div class="found">
          ${found.map(({ name, kind, href }) => html`
            <a key=${href} href=${href} onClick=${closeDialog}>
              <${Icon} name="${kind}s" />${name}<small>${kind}</small>
            </a>`)}
          <p class="muted" role="status">${isAnswered && found.length === 0 && 'Nothing has such a name.'}</p>
        </div>
      </div>
    <//>`;
}
