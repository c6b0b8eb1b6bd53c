/** Fetches messages and batches for callers that have no subscription. */
package io.mq.core.broker.fetch;
