import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { api, path, withQuery } from '../../api/client.js';
import { link } from '../../frame/router.js';
import { plural } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Badge, Card, Empty, Failure } from '../../ui/parts.js';
import { ViewButtons } from '../messages/columns.js';
import { MessageTable } from '../messages/table.js';
import { BY_CONTENT, CriteriaForm, criteriaIn, parametersOf } from './criteria.js';
import { WithMessage } from './message.js';
import { explainMissing, stillMissing } from './missing.js';

const SHOWN_MAX = 100;

/** Nobody reads faster, and the node has other work. */
const PACE_MILLIS = 400;
const RETRY_MILLIS = 2000;

/** Further behind than this with a full answer, the tail jumps to the end and says so. */
const BEHIND_MAX = 1000;

const NOTHING = { messages: [], passedOver: 0, unsearched: 0 };

const sleep = millis => new Promise(resolve => setTimeout(resolve, millis));

/** A browser has six connections to a node for all its tabs, so one that nobody sees keeps no long poll open. */
function useIsHidden() {
  const [isHidden, setHidden] = useState(document.hidden);
  useLayoutEffect(() => {
    const follow = () => setHidden(document.hidden);
    document.addEventListener('visibilitychange', follow);
    return () => document.removeEventListener('visibilitychange', follow);
  }, []);
  return isHidden;
}

/** Follows a topic by long polls, and goes on after a pause where it was. */
function useTail(target, isPaused) {
  const [state, setState] = useState(NOTHING);
  const position = useRef();
  async function poll(signal) {
    const page = await api.get(`${target}&max=${SHOWN_MAX}&${new URLSearchParams(position.current)}`, { signal });
    const jump = page.messages.length === SHOWN_MAX && page.remaining > BEHIND_MAX ? page.remaining : 0;
    position.current = { wait: '25s', ...(jump === 0 && { cursor: page.cursor }) };
    setState(({ messages, passedOver, unsearched, missing }) => ({
      messages: [...page.messages.toReversed(), ...messages].slice(0, SHOWN_MAX),
      passedOver: passedOver + jump,
      unsearched: page.unsearched ?? unsearched,
      missing: stillMissing(missing, page),
      isLive: true,
    }));
  }
  async function follow(signal) {
    while (!signal.aborted) {
      const problem = await poll(signal).catch(failure => !signal.aborted && failure);
      if (problem) {
        setState(last => ({ ...last, problem, isLive: false }));
        position.current = { ...position.current, wait: '0s' };
      }
      if (problem && !problem.isPassing) {
        return;
      }
      await sleep(problem ? RETRY_MILLIS : PACE_MILLIS);
    }
  }
  useLayoutEffect(() => {
    position.current = { last: 10 };
    setState(NOTHING);
  }, [target]);
  useLayoutEffect(() => {
    const following = new AbortController();
    if (!isPaused) {
      follow(following.signal);
    }
    return () => following.abort();
  }, [target, isPaused]);
  return state;
}

export function Tail({ topic, may, query }) {
  const criteria = criteriaIn(query, BY_CONTENT);
  const [isPaused, setPaused] = useState(false);
  const target = `${path`topics/${topic.name}/tail`}?${parametersOf(criteria)}`;
  const { messages, passedOver, unsearched, missing, isLive, problem } = useTail(target, useIsHidden() || isPaused);
  const empty = html`
    <${Empty} title="Waiting for messages" command="mq publish ${topic.name} hello">${explainMissing(missing)}<//>`;
  return html`
    <${CriteriaForm} fields=${BY_CONTENT} criteria=${criteria} submit="Follow">
      <button type="button" onClick=${() => setPaused(!isPaused)}>${isPaused ? 'Resume' : 'Pause'}</button>
      <${ViewButtons} topic=${topic.name} messages=${messages} query=${query} />
    <//>
    <${Failure} problem=${problem} />
    <${WithMessage} topic=${topic.name} place=${query.message} may=${may}>
      <${Card}>
        <div class="bar">
          ${isLive && !isPaused ? html`<${Badge} tone="good">Live<//>` : html`<${Badge}>Paused<//>`}
          <span class="muted">
            ${passedOver > 0
              ? `Passed over ${plural(passedOver, 'message')} or more to keep up; a filter shows fewer`
              : `The newest ${SHOWN_MAX} stay here. Looking consumes nothing.`}
          </span>
        </div>
        ${unsearched > 0 && html`
          <p class="bar" role="status">
            <span>The look back was cut short before ${plural(unsearched, 'older message')}.</span>
            <a href=${withQuery(link`topics/${topic.name}/messages`, criteria)}>Search all messages</a>
          </p>`}
        <${MessageTable} topic=${topic.name} messages=${messages} query=${query} hasFields empty=${empty} />
      <//>
    <//>`;
}
