import { api, path, urlOf, withQuery } from '../../api/client.js';
import { SELDOM_MILLIS, usePolled } from '../../api/polling.js';
import { me } from '../../api/session.js';
import { openDialog } from '../../ui/dialog.js';
import { ActionButton } from '../../ui/form.js';
import { html } from '../../ui/html.js';
import { Empty, Loaded } from '../../ui/parts.js';
import { CopyButton, download } from '../../ui/takeaway.js';
import { bytesOf, SHOWN_BYTES_MAX } from '../messages/bytes.js';
import { Content, Panel } from '../messages/panel.js';
import { Publish } from './publish.js';

const targetOf = (topic, { partition, offset }, truncate) =>
  withQuery(path`topics/${topic}/messages`, { partition, fromOffset: offset, toOffset: offset, truncate });

/** A shell takes each word as it is. */
const commandLine = words => words
  .map(word => (/^[\w./:@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
  .join(' ');

/** Shows the message at `place`, which is `partition:offset` or undefined, beside the children. */
export const WithMessage = ({ children, place, ...rest }) => html`
  <div class="split">${children}${place && html`<${Message} key=${place} place=${place} ...${rest} />`}</div>`;

function Message({ topic, place, may }) {
  const [, partition, offset] = /^(\d+):(\d+)$/.exec(place) ?? [];
  const polled = usePolled(offset && targetOf(topic, { partition, offset }, SHOWN_BYTES_MAX), SELDOM_MILLIS);
  return html`
    <${Panel} place=${place}>
      <${Loaded} from=${offset ? polled : { data: { messages: [] } }}>${({ messages: [message] }) => (message
        ? html`
          <${Content} topic=${topic} message=${message} />
          <${Actions} topic=${topic} message=${message} may=${may} />`
        : html`<${Empty} title="There is no such message">It may have expired, or compaction may have removed it.<//>`)}
      <//>
    <//>`;
}

function Actions({ topic, message, may }) {
  const { partition, offset } = message;
  const whole = async () => (message.truncated ? (await api.get(targetOf(topic, message))).messages[0] : message);
  const publishAgain = async () => openDialog(Publish, { topic, message: await whole() });
  const save = async () => download(`${topic}-${partition}-${offset}.bin`, bytesOf((await whole()).payload));
  const user = me.name ? ['--user', me.name] : [];
  const server = new URL('../..', urlOf('')).href.replace(/\/$/, '');
  const mq = ['mq', 'message', 'get', topic, offset, '--partition', partition, '--server', server, ...user];
  const curl = ['curl', ...user, urlOf(path`topics/${topic}/partitions/${partition}/messages/${offset}`)];
  return html`
    <div class="actions">
      ${may('topic', 'publish') && html`<${ActionButton} class="small" action=${publishAgain}>Publish again<//>`}
      <${ActionButton} class="small" action=${save}>Download<//>
      <${CopyButton} text=${commandLine(mq)}>Copy as mq<//>
      <${CopyButton} text=${commandLine(curl)}>Copy as curl<//>
    </div>`;
}
