-- See io.mq.core.command.kafka.MembershipRecord.
CREATE TABLE kafka_membership (
  record_key      VARCHAR(64) NOT NULL PRIMARY KEY,
  record_position BIGINT      NOT NULL,
  content         BLOB        NOT NULL
);
