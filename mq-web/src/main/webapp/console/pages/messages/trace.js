/** W3C Trace Context: version, trace id, parent id and flags. Versions after 00 may append fields. */
const TRACEPARENT = /^(?!ff|00.{54})[\da-f]{2}-(?!0{32})([\da-f]{32})-(?!0{16})[\da-f]{16}-[\da-f]{2}(?:$|-)/;

/**
 * Returns the message's trace id, or undefined if its `traceparent` header is missing or malformed.
 *
 * @param {{headers?: Record<string, string>}} message
 * @returns {string | undefined}
 */
export const traceIdOf = ({ headers }) => TRACEPARENT.exec(headers?.traceparent ?? '')?.[1];
