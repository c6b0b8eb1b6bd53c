/** Encodes and decodes the commands of all subjects. */
package io.mq.core.command.codec;
