-- Staff give sold tickets other seats. All columns are NULL until they do.

ALTER TYPE ledger_kind ADD VALUE 'unseat';     -- seats from sold to free; changes no counter
ALTER TYPE ledger_kind ADD VALUE 'reseat';     -- as many seats from free to sold, in the next row

-- [{"seat": 7, "until": TIME}], oldest first. Of two copies, that with the longer list is newer.
ALTER TABLE ticket ADD COLUMN former_seats jsonb;
ALTER TABLE ticket_copy ADD COLUMN former_seats jsonb;

ALTER TABLE reservation
    ADD COLUMN changed_seats integer[],        -- of all its tickets; `first_seat` stays as sold
    ADD COLUMN wished_seats  int4multirange;   -- that staff wait for, until `wish_until`
