-- The connection records and their claims, encoded by io.mq.core.message.Claim.
CREATE TABLE claim (
  id     BIGINT NOT NULL PRIMARY KEY,
  fields BLOB   NOT NULL
);
