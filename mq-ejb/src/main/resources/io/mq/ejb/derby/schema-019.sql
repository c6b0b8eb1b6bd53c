-- The shard's service time at which a group became idle; see io.mq.core.state.group.IdleTimes.
CREATE TABLE idle_group (
  group_name VARCHAR(255) NOT NULL PRIMARY KEY,
  since_ms   BIGINT       NOT NULL
);

-- Encoded by io.mq.core.state.kafka.AssignedTopics.
CREATE TABLE kafka_assignment (
  group_name VARCHAR(255) NOT NULL PRIMARY KEY,
  topics     BLOB         NOT NULL
);
