/** Reads the messages to publish from lines of text, and from the JSON that mq and other tools export. */
package io.mq.cli.input;
