-- The name on each ticket of an order, by the ticket's number. NULL unless the concert is `named`.
-- A buyer who gives only these has a contact with an empty `name` and `email`.
ALTER TABLE contact ADD COLUMN names text[];
