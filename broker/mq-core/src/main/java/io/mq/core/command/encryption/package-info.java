/** The commands that enable encryption and store topic keys. */
package io.mq.core.command.encryption;
