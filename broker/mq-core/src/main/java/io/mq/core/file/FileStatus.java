package io.mq.core.file;

import java.time.Instant;

/** The attributes of a file or directory. */
public record FileStatus(boolean isDirectory, long bytes, Instant modified) {}
