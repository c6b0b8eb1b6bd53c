/** A command's interface to its environment: input, output, files, signals and exit status. */
package io.mq.cli.shell;
