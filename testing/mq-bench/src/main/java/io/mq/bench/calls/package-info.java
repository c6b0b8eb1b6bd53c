/** Measures one request per message with an independent client, from the moment a server is ready. */
package io.mq.bench.calls;
