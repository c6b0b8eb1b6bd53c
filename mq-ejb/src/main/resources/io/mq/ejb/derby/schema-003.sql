-- Whether compressed batches are validated before they are stored.
ALTER TABLE topic ADD COLUMN validate_compressed BOOLEAN;
