/** Explains an empty result by the names that no examined message had. */

import { visible } from '../../ui/format.js';

/** @typedef {{headers: string[], fields: string[]}} Missing */

/**
 * Returns the names that were missing in this page and in all earlier ones.
 *
 * @param {Missing | undefined} before undefined until a message has been examined
 * @param {{scanned: number, missingHeaders?: string[], missingFields?: string[]}} page
 * @returns {Missing | undefined}
 */
export const stillMissing = (before, { scanned, missingHeaders = [], missingFields = [] }) => (scanned === 0 ? before : {
  headers: missingHeaders.filter(name => before?.headers.includes(name) ?? true),
  fields: missingFields.filter(name => before?.fields.includes(name) ?? true),
});

/** @param {Missing} missing */
export const explainMissing = ({ headers, fields } = { headers: [], fields: [] }) => visible([
  ...headers.map(name => `No examined message has a header named '${name}'.`),
  ...fields.map(name => `No examined message has a header or JSON field named '${name}'.`),
].join(' '));
