-- What the back office reads and writes.

-- Orders: search, changed addresses and void tickets.




-- Summaries of orders, revenue and corrected invoices.




-- Box office and door.




-- Drafts.




-- Pictures.




-- Messages to buyers.



