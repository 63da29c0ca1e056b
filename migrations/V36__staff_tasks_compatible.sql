-- The search of staff, the record of changed addresses, and the money of the box office.

-- Like `contact_word`, which the door keeps using, with the words of addresses and invoices.
CREATE TABLE order_word (
    concert_id integer NOT NULL,
    entry      bigint NOT NULL,
    user_hash  uuid NOT NULL,
    word       text COLLATE "C" NOT NULL,
    all_words  text COLLATE "C" NOT NULL,
    sold_at    timestamptz NOT NULL,
    PRIMARY KEY (concert_id, entry, user_hash, word)
);
CREATE INDEX order_word_start ON order_word (word);

-- No foreign key, because an order may have a contact, a billing address, or both.
CREATE FUNCTION delete_order_words() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM order_word
    WHERE concert_id = OLD.concert_id AND entry = OLD.entry AND user_hash = OLD.user_hash;
    RETURN NULL;
END $$;
CREATE TRIGGER delete_order_words AFTER DELETE ON contact
    FOR EACH ROW EXECUTE FUNCTION delete_order_words();
CREATE TRIGGER delete_order_words AFTER DELETE ON billing_address
    FOR EACH ROW EXECUTE FUNCTION delete_order_words();

-- False if an earlier release has written the summary. A node that starts renews these.
ALTER TABLE order_summary ADD COLUMN has_words boolean NOT NULL DEFAULT false;
CREATE INDEX order_summary_without_words ON order_summary (concert_id, number) WHERE NOT has_words;

-- What staff have changed, as `{from, to}` by the epoch of the row in `operator_action`. It is here
-- and not there, so that it is deleted with the contact.
ALTER TABLE contact ADD COLUMN changes jsonb;

CREATE INDEX order_summary_box_office ON order_summary (concert_id, paid_by)
    WHERE paid_by IN ('guest', 'cash', 'terminal');

-- What the archiving keeps of these summaries.
CREATE TABLE box_office_revenue (
    concert_id integer NOT NULL,
    paid_by    text NOT NULL,
    shares     jsonb NOT NULL
);
CREATE INDEX box_office_revenue_concert ON box_office_revenue (concert_id);

CREATE INDEX operator_action_till ON operator_action (at)
    WHERE action IN ('issue tickets', 'refund order', 'refund amount');
