/** The commands that append to a log or move its start. */
package io.mq.core.command.log;
