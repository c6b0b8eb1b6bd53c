/**
 * Authentication, authorization, quotas and auditing. The gRPC and REST layers authenticate each caller here, and reach
 * the broker only through the caller's session.
 */
package io.mq.core.session;
