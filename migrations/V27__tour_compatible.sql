-- A confirmation locks its concert's `list_due` only during its commit, not for two round trips.
DROP TRIGGER note_waiting_entry ON list_entry;
CREATE CONSTRAINT TRIGGER note_waiting_entry
    AFTER INSERT OR UPDATE OF state, tiers, quantity, any_quantity ON list_entry INITIALLY DEFERRED
    FOR EACH ROW WHEN (NEW.state = 'waiting') EXECUTE FUNCTION note_waiting_entry();
