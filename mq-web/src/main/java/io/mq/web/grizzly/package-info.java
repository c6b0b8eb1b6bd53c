/** Extensions and workarounds for Grizzly, Payara's HTTP server: TLS, request probes and shutdown. */
package io.mq.web.grizzly;
