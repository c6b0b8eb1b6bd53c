/** Compares a secured server with an unsecured one. */
package io.mq.bench.security;
