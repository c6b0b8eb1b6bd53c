/** The commands of {@code mq}, with their subcommands and options. */
package io.mq.cli.command;
