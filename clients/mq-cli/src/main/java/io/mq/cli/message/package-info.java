/** Publishes messages from input lines, and consumes messages to standard output or to an external program. */
package io.mq.cli.message;
