/** A topic in a file. */
package io.mq.cli.backup;
