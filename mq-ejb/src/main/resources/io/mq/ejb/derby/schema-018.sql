-- Encoded by io.mq.core.state.queue.PriorityRanges.
CREATE TABLE partition_priority (
  topic_id     INT  NOT NULL,
  partition_no INT  NOT NULL,
  ranges       BLOB NOT NULL,
  PRIMARY KEY (topic_id, partition_no)
);

-- Encoded by io.mq.core.state.deduplication.IdPage.
CREATE TABLE deduplication_page (
  topic_id INT    NOT NULL,
  page_no  BIGINT NOT NULL,
  content  BLOB   NOT NULL,
  PRIMARY KEY (topic_id, page_no)
);
