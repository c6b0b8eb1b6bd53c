/** Runs traffic against a scratch broker during startup, so that the first clients meet compiled code. */
package io.mq.grpc.warmup;
