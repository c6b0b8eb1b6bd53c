/**
 * The launcher, which runs the preflight checks, boots Payara Micro, deploys the application and waits for a stop
 * signal. It passes settings to the application as {@code mq.*} system properties, and reads the startup results from
 * {@code io.mq.startup.*}.
 */
package io.mq.server;
