-- Encoded by io.mq.core.command.group.StoredGroupSettings.
CREATE TABLE group_settings (
  group_name VARCHAR(249) NOT NULL PRIMARY KEY,
  settings   BLOB         NOT NULL
);

-- Encoded by io.mq.core.command.topic.TopicFields.
CREATE TABLE topic_lifetime (
  topic_id INT  NOT NULL PRIMARY KEY,
  lifetime BLOB NOT NULL
);

-- Encoded by io.mq.core.backlog.Backlog.
CREATE TABLE backlog_page (
  group_name   VARCHAR(249) NOT NULL,
  topic_id     INT          NOT NULL,
  partition_no INT          NOT NULL,
  page_no      BIGINT       NOT NULL,
  content      BLOB         NOT NULL,
  PRIMARY KEY (group_name, topic_id, partition_no, page_no)
);

-- Encoded by io.mq.core.state.queue.DelayIndex.
CREATE TABLE timetable_page (
  group_name   VARCHAR(249) NOT NULL,
  topic_id     INT          NOT NULL,
  partition_no INT          NOT NULL,
  page_no      BIGINT       NOT NULL,
  content      BLOB         NOT NULL,
  PRIMARY KEY (group_name, topic_id, partition_no, page_no)
);
