/** Limits that clients can keep full, and that report themselves in health checks, the log and metrics. */
package io.mq.core.capacity;
