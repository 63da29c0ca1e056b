-- Whether the transaction `first_seq` was an operator's "End the queue". It rejects buyers whom the
-- unsold tickets could still serve, so audits must tell it from other decisions.
ALTER TABLE range_decision ADD COLUMN ends_queue boolean NOT NULL DEFAULT false;
