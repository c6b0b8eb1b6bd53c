/** What to offer the user. The node alone decides what is done. */

import { withQuery } from './client.js';
import { SELDOM_MILLIS, usePolled } from './polling.js';
import { me } from './session.js';

export const mayOnCluster = operation => me.may.cluster.includes(operation);

/** Whether there is any topic or group, as `kind` says, with which the user may do it. */
export const mayOnSome = (kind, operation) => me.may[kind].includes(operation);

/** Returns `may(kind, operation)` for `{topic, group}`, and undefined until the node has answered. */
export function useRights(names) {
  const { data, isStale } = usePolled(me.name && withQuery('access/me', names), SELDOM_MILLIS);
  const may = me.name ? !isStale && data?.may : me.may;
  const allows = (kind, operation) => (kind === 'group' && operation === 'alter'
    ? may.alterGroup !== false
    : may[kind].includes(operation));
  return may ? allows : undefined;
}
