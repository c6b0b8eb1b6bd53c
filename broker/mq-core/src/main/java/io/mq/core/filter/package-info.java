/**
 * Message selectors, which choose the messages that a consumer group receives. A selector is parsed once and evaluated
 * for each message.
 */
package io.mq.core.filter;
