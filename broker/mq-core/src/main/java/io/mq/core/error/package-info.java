/**
 * The exceptions and stable error codes for failed calls and failed startups, with helpers for retries and timeouts.
 */
package io.mq.core.error;
