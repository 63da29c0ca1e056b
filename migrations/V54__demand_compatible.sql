-- The joins that one node has accepted, or refused as sold out, within about a second. Most losers
-- of a rush have no other row. Only the count of the demand reads them.
CREATE TABLE join_batch (
    concert_id integer NOT NULL,
    batch_id   bigint GENERATED ALWAYS AS IDENTITY,
    joins      bytea NOT NULL, -- see `inventory/src/demand/join_log.rs`
    PRIMARY KEY (concert_id, batch_id)
);
-- Hashes do not compress.
ALTER TABLE join_batch ALTER COLUMN joins SET STORAGE EXTERNAL;
