CREATE TABLE docks (id serial PRIMARY KEY, name text UNIQUE, depth int CONSTRAINT deep CHECK (depth > 0));
CREATE TABLE berths (dock int REFERENCES docks, tags text[]);
CREATE VIEW deep_docks AS SELECT id, name FROM docks WHERE depth > 10;

-- System columns
SELECT attrelid::regclass::text, attname, attnum, atttypid, attlen, attnotnull, attstattarget, attbyval, attalign
FROM pg_attribute WHERE attrelid IN ('docks'::regclass, 'docks_id_seq'::regclass, 'deep_docks'::regclass) ORDER BY 1, 3;
SELECT has_column_privilege('docks', 'xmin', 'select'), has_column_privilege('docks_id_seq', 'last_value', 'select');
SELECT has_sequence_privilege('docks_id_seq', 'usage'), has_sequence_privilege(1, 'usage');
SELECT has_sequence_privilege('docks', 'usage');

-- Lookups by oid and by name
SELECT seqstart, seqtypid FROM pg_sequence WHERE seqrelid = 'docks_id_seq'::regclass;
SELECT seqstart FROM pg_sequence WHERE seqrelid = 'docks'::regclass;
SELECT rulename, pg_describe_object(2618, oid, 0) FROM pg_rewrite WHERE ev_class = 'deep_docks'::regclass;
SELECT relkind FROM pg_class WHERE oid = 'docks'::regclass AND relname = 'berths';
SELECT table_type FROM information_schema.tables WHERE table_name = 'deep_docks';
SELECT pg_describe_object(2606, oid, 0), pg_get_constraintdef(oid) FROM pg_constraint
WHERE connamespace = 'public'::regnamespace ORDER BY 1;
SELECT relname, (SELECT count(*) FROM pg_attribute WHERE attrelid = c.oid) FROM pg_class c
WHERE relnamespace = 'public'::regnamespace ORDER BY 1;
SELECT pg_get_replica_identity_index('docks'), pg_get_replica_identity_index('berths');
SELECT pg_function_is_visible(9), pg_operator_is_visible(9), pg_collation_is_visible(9), pg_opclass_is_visible(9),
    pg_function_is_visible('abs(int)'::regprocedure), pg_operator_is_visible(96), pg_collation_is_visible(950);
SELECT pg_get_viewdef('deep_docks'::regclass, 0);
-- unsupported
SELECT pg_get_viewdef('deep_docks'::regclass, 60);

-- Types and functions
SELECT format_type(23, 5), format_type(1007, 5), format_type(25, 5), 'varchar(3)'::regtype;
SELECT 'int4(3)'::regtype;
SELECT 'varchar(0)'::regtype;
SELECT to_regtype('void[]');
SELECT proname, pronargdefaults, proargmodes, proallargtypes, proargnames, pg_get_function_arguments(oid),
    pg_get_function_identity_arguments(oid)
FROM pg_proc WHERE proname IN ('jsonb_set_lax', 'jsonb_each', 'make_interval', 'concat_ws', 'pg_get_keywords') ORDER BY 1;

SELECT column_name, privilege_type, is_grantable FROM information_schema.column_privileges
WHERE table_name = 'berths' ORDER BY 1, 2;
SELECT column_name, udt_schema, udt_name FROM information_schema.column_udt_usage WHERE table_name = 'berths' ORDER BY 1;

-- The statistics views name objects, but have no counters.
SELECT schemaname, relname, relid::regclass FROM pg_stat_user_tables ORDER BY 2;
SELECT relname, indexrelname, indexrelid::regclass FROM pg_stat_user_indexes ORDER BY 2;
SELECT relname FROM pg_statio_user_sequences;
SELECT relname, pg_total_relation_size(relid) >= 0 FROM pg_statio_user_tables ORDER BY 1;
COMMENT ON COLUMN docks.name IS 'as on the sign';
SELECT c.column_name, (SELECT d.description FROM pg_statio_all_tables s JOIN pg_description d ON d.objoid = s.relid
    WHERE d.objsubid = c.ordinal_position AND s.relname = c.table_name)
FROM information_schema.columns c WHERE table_name = 'docks' ORDER BY 1;
-- unsupported
SELECT n_live_tup FROM pg_stat_user_tables;
-- unsupported
SELECT relname FROM pg_stat_user_tables WHERE last_analyze IS NULL;

-- Sizes
SELECT pg_relation_size('deep_docks'), pg_indexes_size('berths'), pg_relation_size('docks', 'init'), pg_table_size(1),
    pg_relation_size(1), pg_tablespace_size(1);
select pg_relation_size(reltoastrelid) from pg_class where relname = 'pg_class'; -- unsupported
SELECT pg_relation_size('docks', 'spare');
SELECT pg_database_size('elsewhere');
SELECT pg_tablespace_size('elsewhere');

-- View definitions
CREATE VIEW tagged AS
SELECT 'a' = ANY ((SELECT tags FROM berths LIMIT 1)::text[]) AS has_tag, substring(name FROM '[a-z]+') AS word FROM docks;
SELECT pg_get_viewdef('tagged'), pg_get_viewdef('tagged', true);

CREATE UNLOGGED TABLE drafts (id serial);
SELECT relname, relpersistence FROM pg_class WHERE relname LIKE 'drafts%' ORDER BY 1;
