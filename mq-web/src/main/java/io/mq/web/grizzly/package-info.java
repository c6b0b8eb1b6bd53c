/**
 * All code that uses Grizzly, Payara's HTTP server: non-blocking bodies, the publish shortcut, TLS, request probes and
 * shutdown. In the launcher, {@link io.mq.web.grizzly.ListenerHooks} installs them. A stock server uses only
 * {@link io.mq.web.grizzly.GrizzlyChannel}, and works without it.
 */
package io.mq.web.grizzly;
