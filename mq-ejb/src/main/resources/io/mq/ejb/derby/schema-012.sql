-- Widens columns for values that 0.3.0 wrote to the journal but could not checkpoint: users with many roles, and the
-- longest names of dead-letter topics.
ALTER TABLE access_entry ADD COLUMN wide_fields BLOB;
UPDATE access_entry SET wide_fields = CAST(fields AS BLOB);
ALTER TABLE access_entry DROP COLUMN fields;
RENAME COLUMN access_entry.wide_fields TO fields;
ALTER TABLE access_entry ALTER COLUMN fields NOT NULL;

ALTER TABLE topic ALTER COLUMN name SET DATA TYPE VARCHAR(1000);
