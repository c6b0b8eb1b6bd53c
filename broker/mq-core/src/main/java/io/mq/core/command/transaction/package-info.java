/** The commands that prepare, commit and roll back transactions, with their parts and results. */
package io.mq.core.command.transaction;
