-- Named values of the shard, such as its feature level.
CREATE TABLE shard_number (
  name         VARCHAR(60) NOT NULL PRIMARY KEY,
  number_value BIGINT      NOT NULL
);
