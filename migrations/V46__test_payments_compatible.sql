-- Payments that were made with Stripe's test key. Their orders end when the key is live.
CREATE INDEX payment_test ON payment (created_at)
    WHERE provider = 'stripe_test' AND status = 'succeeded';

-- True if the ticket was bought with such a payment, otherwise NULL.
ALTER TABLE ticket_copy ADD COLUMN is_test boolean;
CREATE INDEX ticket_copy_test ON ticket_copy (region, issued_at) WHERE is_test AND NOT refunded;
