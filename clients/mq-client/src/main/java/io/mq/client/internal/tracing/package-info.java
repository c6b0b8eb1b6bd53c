/**
 * OpenTelemetry spans and W3C trace context. The OpenTelemetry API is optional, so only the package-private classes of
 * this package may refer to it.
 */
package io.mq.client.internal.tracing;
