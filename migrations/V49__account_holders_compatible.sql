-- For a review: the hash of the bank and the verified name, where a method has no `payer`.
ALTER TABLE payment ADD COLUMN account_holder uuid;
