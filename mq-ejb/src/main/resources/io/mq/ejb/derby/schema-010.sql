-- The shard of each partition, encoded by io.mq.core.message.Placement.
CREATE TABLE topic_placement (
  topic_id INT  NOT NULL PRIMARY KEY,
  parts    BLOB NOT NULL
);

CREATE TABLE consumer_group (
  group_name    VARCHAR(249) NOT NULL PRIMARY KEY,
  kind          VARCHAR(16)  NOT NULL,
  created_at_ms BIGINT       NOT NULL
);
