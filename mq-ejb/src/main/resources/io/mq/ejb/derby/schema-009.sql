-- The assignment generation of each partition in a group.
CREATE TABLE group_generation (
  group_name   VARCHAR(249) NOT NULL,
  topic_id     INT          NOT NULL,
  partition_no INT          NOT NULL,
  generation   BIGINT       NOT NULL,
  PRIMARY KEY (group_name, topic_id, partition_no)
);
