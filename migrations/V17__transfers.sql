-- Transfers of tickets. The indexes have only transferred tickets, so a sale adds nothing to them.

ALTER TABLE ticket
    ADD COLUMN offer_key      uuid,            -- the secret of the open link; NULL: there is none
    ADD COLUMN transferred_at timestamptz;     -- the last transfer

CREATE INDEX ticket_owner ON ticket (owner_hash) WHERE owner_hash IS NOT NULL;
CREATE INDEX ticket_copy_owner ON ticket_copy (owner_hash) WHERE owner_hash IS NOT NULL;

-- For the doors' list. Another condition than above, so that no statement can use the wrong index.
CREATE INDEX ticket_transferred ON ticket (concert_id) WHERE transfers > 0;
CREATE INDEX ticket_copy_transferred ON ticket_copy (concert) WHERE transfers > 0;
