-- Encoded by io.mq.core.state.transaction.TransactionRow.
CREATE TABLE transaction_row (
  id          VARCHAR(400) NOT NULL PRIMARY KEY,
  plain_bytes BIGINT       NOT NULL,
  content     BLOB         NOT NULL
);

-- See io.mq.ejb.derby.PlaintextEraser.
CREATE TABLE plaintext_residue (
  filler BLOB
);

CREATE TABLE transactor (
  id          BIGINT      NOT NULL PRIMARY KEY,
  sequence_no BIGINT      NOT NULL,
  status      VARCHAR(20) NOT NULL,
  last_used   BIGINT      NOT NULL,
    owner_hash  BIGINT      NOT NULL
);
