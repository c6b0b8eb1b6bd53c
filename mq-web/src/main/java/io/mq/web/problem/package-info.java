/** Maps errors to HTTP statuses and problem+json bodies (RFC 9457). */
package io.mq.web.problem;
