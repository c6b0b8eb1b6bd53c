-- The segments in the object store, encoded by io.mq.core.message.TieredSegment.
CREATE TABLE tiered_segment (
  topic_id     INT                       NOT NULL,
  partition_no INT                       NOT NULL,
  base_offset  BIGINT                    NOT NULL,
  fields       VARCHAR(255) FOR BIT DATA NOT NULL,
  PRIMARY KEY (topic_id, partition_no, base_offset)
);
