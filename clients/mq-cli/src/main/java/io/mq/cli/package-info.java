/** The {@code mq} command-line tool: entry point, help, shell completion and usage errors. */
package io.mq.cli;
