-- Runs when the shard reaches feature level 11. Encryption turns a character of the metadata into up to four.
ALTER TABLE group_offset ALTER COLUMN metadata SET DATA TYPE CLOB(5000000);
