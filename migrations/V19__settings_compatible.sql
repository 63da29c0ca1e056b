-- The settings that have no column of their own, named as in the definition. Only those that differ
-- from their defaults; NULL if there are none. A node keeps the keys that it does not know.
ALTER TABLE concert ADD COLUMN settings jsonb;
