/** Messages on their way from lines to a topic, and from a topic to lines or to a program. */
package io.mq.cli.message;
