/** Reads the commands and settings that released versions of mq stored, and that mq no longer writes. */
package io.mq.core.command.legacy;
