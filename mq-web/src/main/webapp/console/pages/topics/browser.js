import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { api, path } from '../../api/client.js';
import { count, plural } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { PAGE_SIZE } from '../../ui/list.js';
import { Card, Empty, Failure } from '../../ui/parts.js';
import { ViewButtons } from '../messages/columns.js';
import { MessageTable } from '../messages/table.js';
import { BY_CONTENT, BY_PLACE, CriteriaForm, criteriaIn, parametersOf } from './criteria.js';
import { WithMessage } from './message.js';
import { explainMissing, stillMissing } from './missing.js';
import { onPublished } from './publish.js';

const FIELDS = [...BY_CONTENT, ...BY_PLACE];
const NOTHING = { messages: [], scanned: 0 };

/** The node reads a bounded stretch for each request. This follows its cursor until another page is full. */
function useSearch(topic, criteria) {
  const [state, setState] = useState({ ...NOTHING, isBusy: true });
  const running = useRef();
  async function search(from) {
    running.current?.abort();
    running.current = new AbortController();
    const { signal } = running.current;
    const wanted = from.messages.length + PAGE_SIZE;
    let found = { ...from, problem: undefined };
    try {
      // "15m ago" has to stay the same time for as long as its cursor is followed.
      const parameters = from.parameters ?? parametersOf(criteria);
      do {
        setState({ ...found, isBusy: true });
        const next = found.cursor ? `&cursor=${encodeURIComponent(found.cursor)}` : '';
        const target = `${path`topics/${topic}/messages`}?${parameters}&max=${PAGE_SIZE}${next}`;
        const page = await api.get(target, { signal });
        const messages = [...found.messages, ...page.messages];
        const missing = stillMissing(found.missing, page);
        found = { ...page, parameters, messages, missing, scanned: found.scanned + page.scanned };
      } while (found.cursor && found.messages.length < wanted);
    } catch (problem) {
      found.problem = signal.aborted ? undefined : problem;
      found.isStopped = signal.aborted;
    }
    if (running.current.signal === signal) {
      setState(found);
    }
  }
  const again = () => search(NOTHING);
  const stop = () => running.current.abort();
  useLayoutEffect(() => {
    again();
    const stopListening = onPublished(again);
    return () => {
      stopListening();
      stop();
    };
  }, [JSON.stringify(criteria)]);
  return { ...state, hasMore: Boolean(state.cursor || state.isStopped), again, stop, more: () => search(state) };
}

export function Browser({ topic, may, query }) {
  const criteria = criteriaIn(query, FIELDS);
  const search = useSearch(topic.name, criteria);
  const { messages, scanned, remaining, isBusy, hasMore, problem } = search;
  const empty = Object.keys(criteria).length > 0
    ? html`<${Empty} title="No message matches">${explainMissing(search.missing)}<//>`
    : html`<${Empty} title="No messages yet" command="mq publish ${topic.name} hello" />`;
  return html`
    <${CriteriaForm} fields=${FIELDS} criteria=${criteria} submit="Find" onRepeat=${search.again}>
      <${ViewButtons} topic=${topic.name} messages=${messages} query=${query} />
    <//>
    <${Failure} problem=${problem} />
    <${WithMessage} topic=${topic.name} place=${query.message} may=${may}>
      <${Card}>
        <${MessageTable} topic=${topic.name} messages=${messages} query=${query} hasFields
            empty=${!isBusy && !hasMore && !problem && empty} />
        <div class="bar">
          <span class="muted" role="status" aria-busy=${isBusy}>
            ${isBusy && 'Searching… '}${plural(messages.length, 'message')} found, ${count(scanned)} looked at
            ${remaining > 0 && `, ${count(remaining)} to go`}
          </span>
          ${(isBusy || hasMore) && html`
            <button class="small" onClick=${isBusy ? search.stop : search.more}>${isBusy ? 'Stop' : 'More'}</button>`}
        </div>
      <//>
    <//>`;
}
