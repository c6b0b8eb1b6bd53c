/** The commands for connection records and their claims. */
package io.mq.core.command.connection;
