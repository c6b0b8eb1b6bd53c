/** Forwards REST requests to the shard leader or group coordinator that must serve them. */
package io.mq.web.forward;
