/** What a command has of the shell that runs it: input, output, files, signals and the exit status. */
package io.mq.cli.shell;
