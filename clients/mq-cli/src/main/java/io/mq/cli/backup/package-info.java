/** Backup of a topic to a file, and restore from that file. */
package io.mq.cli.backup;
