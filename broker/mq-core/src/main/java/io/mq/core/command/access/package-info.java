/** The commands that store and delete users, tokens and access rules. */
package io.mq.core.command.access;
