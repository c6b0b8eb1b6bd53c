/** The JSON and plain-text representations of requests and responses. */
package io.mq.web.representation;
