/** The write-ahead log, which orders commands and makes them durable with group commit, locally or through Raft. */
package io.mq.core.journal;
