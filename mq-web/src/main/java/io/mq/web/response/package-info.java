/** Writes response bodies within the memory budget, without blocking on slow clients. */
package io.mq.web.response;
