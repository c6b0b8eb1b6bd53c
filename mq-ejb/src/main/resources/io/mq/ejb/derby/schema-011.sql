-- As io.mq.core.message.GroupSettings writes them.
CREATE TABLE group_settings (
  group_name VARCHAR(249) NOT NULL PRIMARY KEY,
  settings   BLOB         NOT NULL
);

-- As io.mq.core.message.Lifetime writes it.
CREATE TABLE topic_lifetime (
  topic_id INT  NOT NULL PRIMARY KEY,
  lifetime BLOB NOT NULL
);

-- As io.mq.core.backlog.Backlog writes them.
CREATE TABLE backlog_page (
  group_name   VARCHAR(249) NOT NULL,
  topic_id     INT          NOT NULL,
  partition_no INT          NOT NULL,
  page_no      BIGINT       NOT NULL,
  content      BLOB         NOT NULL,
  PRIMARY KEY (group_name, topic_id, partition_no, page_no)
);

-- As io.mq.core.state.DelayIndex writes them.
CREATE TABLE timetable_page (
  group_name   VARCHAR(249) NOT NULL,
  topic_id     INT          NOT NULL,
  partition_no INT          NOT NULL,
  page_no      BIGINT       NOT NULL,
  content      BLOB         NOT NULL,
  PRIMARY KEY (group_name, topic_id, partition_no, page_no)
);
