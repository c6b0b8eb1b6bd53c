-- Users, tokens and rules, encoded by io.mq.core.access.AccessEntry.
CREATE TABLE access_entry (
  entry_type SMALLINT                         NOT NULL,
  name       VARCHAR(250)                     NOT NULL,
  fields     VARCHAR(32000) FOR BIT DATA      NOT NULL,
  PRIMARY KEY (entry_type, name)
);
