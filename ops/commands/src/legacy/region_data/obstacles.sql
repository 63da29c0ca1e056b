-- Reasons why a database of release afaddab cannot be converted now, one sentence each.

SELECT format('nodes are connected to its database (from %s); stop all nodes of the region',
    string_agg(DISTINCT coalesce(host(client_addr), 'an unknown address'), ', '))
FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'region-node%'
HAVING count(*) > 0

UNION ALL
-- The provider refuses their idempotency keys with other parameters. A refund that has failed five
-- times may never end, and must not block the upgrade: nodes compare it with the provider.
SELECT format('refunds are under way (%s, such as that of %s); run a node of release afaddab until '
    'the payment provider has confirmed them, then stop it', count(*), min(intent))
FROM refund WHERE done_at IS NULL AND attempts BETWEEN 1 AND 4 HAVING count(*) > 0

UNION ALL
SELECT 'its PostgreSQL server is read-only; name the primary in `postgres.host`'
WHERE current_setting('transaction_read_only')::boolean

UNION ALL
SELECT format('its role cannot create the schema for the old tables; run '
    '`GRANT CREATE ON DATABASE %I TO %I`', current_database(), current_user)
WHERE NOT has_database_privilege(current_database(), 'CREATE')

UNION ALL
SELECT 'its database has a schema `afaddab`, whose name is needed for the old tables; rename it'
WHERE to_regnamespace('afaddab') IS NOT NULL
