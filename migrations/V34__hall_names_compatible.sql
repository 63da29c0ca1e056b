-- Only in a standalone region. Otherwise the arbiters keep the names of halls.
ALTER TABLE seat_map ADD name text NOT NULL DEFAULT '';
