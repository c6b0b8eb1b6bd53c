/** Runs traffic against a scratch broker during startup, so that the JIT compiler is ahead of the first clients. */
package io.mq.grpc.warmup;
