/** Every state of a page is in its address, behind the `#`: `#/topics/orders/messages?text=refund`. */

import { useLayoutEffect, useState } from 'preact/hooks';
import { withQuery } from '../api/client.js';

/** A tag for addresses: link`topics/${name}`. */
export const link = (parts, ...values) => `#/${String.raw(parts, ...values.map(encodeURIComponent))}`;

function decoded(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export function currentRoute() {
  const [, place, query] = /^#?\/?([^?]*)(.*)$/.exec(location.hash);
  return {
    place,
    segments: place.split('/').filter(Boolean).map(decoded),
    query: Object.fromEntries(new URLSearchParams(query)),
  };
}

/** This address with other parameters; one without a value is taken out. */
export function linkWith(changes) {
  const { place, query } = currentRoute();
  return withQuery(`#/${place}`, { ...query, ...changes });
}

export const go = address => location.assign(address);

/** Changes parameters without a step in the browser's history. */
export const setQuery = changes => location.replace(linkWith(changes));

export function useRoute() {
  const [route, setRoute] = useState(currentRoute);
  useLayoutEffect(() => {
    const follow = () => setRoute(currentRoute());
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return route;
}
