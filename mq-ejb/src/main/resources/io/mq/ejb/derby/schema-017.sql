-- What the replicas of a compacted partition may remove; see io.mq.core.state.compaction.CompactionState.
CREATE TABLE partition_compaction (
  topic_id      INT    NOT NULL,
  partition_no  INT    NOT NULL,
  limit_offset  BIGINT NOT NULL,
  horizon       BIGINT NOT NULL,
  next_horizon  BIGINT NOT NULL,
  wait_start_ms BIGINT NOT NULL,
  PRIMARY KEY (topic_id, partition_no)
);
