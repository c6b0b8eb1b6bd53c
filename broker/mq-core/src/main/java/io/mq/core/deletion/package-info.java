/** The one place that permits, logs and counts deletions. See {@code docs/explanation/deletion.md}. */
package io.mq.core.deletion;
