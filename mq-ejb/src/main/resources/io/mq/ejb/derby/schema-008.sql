-- The topics' encryption keys. Each is wrapped by a master key, which is stored outside the database.
CREATE TABLE topic_key (
  key_id        BIGINT                      NOT NULL PRIMARY KEY,
  topic_id      INT                         NOT NULL,
  master_key_id BIGINT                      NOT NULL,
  wrapped       VARCHAR(32000) FOR BIT DATA NOT NULL
);
