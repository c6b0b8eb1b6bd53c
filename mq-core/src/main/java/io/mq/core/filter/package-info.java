/** Which messages a group wants: message selectors, parsed once and asked for each message. */
package io.mq.core.filter;
