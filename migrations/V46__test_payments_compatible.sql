-- Payments that were made with Stripe's test key. Their orders end when the key is live.
CREATE INDEX payment_test ON payment (created_at)
    WHERE provider = 'stripe_test' AND status = 'succeeded';
