-- Ticket limits that a change of the concert has replaced. Buyers keep what they got under them, so
-- an audit has to know them.
CREATE TABLE former_limits (
    concert_id       integer NOT NULL REFERENCES concert,
    replaced_at      timestamptz NOT NULL,
    max_per_order    smallint NOT NULL,
    max_per_person   smallint NOT NULL,
    max_per_identity smallint
);
CREATE INDEX former_limits_concert ON former_limits (concert_id, replaced_at);

-- The time is read under the concert lock, so it is later than `held_at` of every hold that was
-- decided by the former limits. Lock order: concert, region, concert_lock.
CREATE FUNCTION keep_former_limits() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM FROM region FOR SHARE;
    PERFORM FROM concert_lock WHERE concert_id = OLD.concert_id FOR NO KEY UPDATE;
    INSERT INTO former_limits (concert_id, replaced_at, max_per_order, max_per_person, max_per_identity)
    VALUES (OLD.concert_id, clock_timestamp(), OLD.max_per_order, OLD.max_per_person, OLD.max_per_identity);
    RETURN NULL;
END $$;
CREATE TRIGGER keep_former_limits AFTER UPDATE ON concert FOR EACH ROW
    WHEN ((OLD.max_per_order, OLD.max_per_person, OLD.max_per_identity)
        IS DISTINCT FROM (NEW.max_per_order, NEW.max_per_person, NEW.max_per_identity))
    EXECUTE FUNCTION keep_former_limits();
