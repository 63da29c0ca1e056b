-- The entry also accepts tiers and passes that go on sale later. They are appended to `tiers`.
-- Earlier entries do not show whether their buyers chose "Any tickets", so they keep their tiers.
ALTER TABLE list_entry ADD COLUMN later_tiers boolean NOT NULL DEFAULT false;
