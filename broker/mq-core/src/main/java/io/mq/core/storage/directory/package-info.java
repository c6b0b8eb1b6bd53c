/** The layout of the data directory, its lock, and its marker and reserve files. */
package io.mq.core.storage.directory;
