-- The region's copy of the shop's settings, for nodes that start while the arbiters are away.
CREATE TABLE shop_settings (
    only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    settings jsonb NOT NULL
);
