-- Encoded by io.mq.core.message.Schedule.
CREATE TABLE repeating_schedule (
  topic_id    INT          NOT NULL,
  name        VARCHAR(255) NOT NULL,
  content     BLOB         NOT NULL,
  plain_bytes INT          NOT NULL,
  PRIMARY KEY (topic_id, name)
);

-- Encoded by io.mq.core.state.schedule.ScheduleProgress.
CREATE TABLE schedule_progress (
  topic_id INT                       NOT NULL,
  name     VARCHAR(255)              NOT NULL,
  content  VARCHAR(255) FOR BIT DATA NOT NULL,
  PRIMARY KEY (topic_id, name)
);

CREATE TABLE appended_occurrence (
  topic_id     INT    NOT NULL,
  partition_no INT    NOT NULL,
  sequence_no  BIGINT NOT NULL,
  PRIMARY KEY (topic_id, partition_no)
);

CREATE TABLE kafka_group_id (
  group_name VARCHAR(255)  NOT NULL PRIMARY KEY,
  group_id   VARCHAR(1024) NOT NULL
);
