-- The number of shards that hold the topic's partitions.
ALTER TABLE topic ADD COLUMN shards INT NOT NULL DEFAULT 1;
