-- Settings.
SET work_mem = '8192kB';
SHOW work_mem;
SET statement_timeout TO 90000;
SHOW statement_timeout;
SELECT setting, unit, vartype, source FROM pg_settings WHERE name = 'statement_timeout';
SET statement_timeout = '2min';
SHOW statement_timeout;
SET lock_timeout = '1.5s';
SHOW lock_timeout;
SET lock_timeout = '3 weeks';
SET lock_timeout = -1;
SET random_page_cost = 1.10;
SHOW random_page_cost;
SET enable_seqscan = false;
SHOW enable_seqscan;
SET enable_seqscan = maybe;
SET synchronous_commit = true;
SHOW synchronous_commit;
SET client_min_messages = LOUD;
SET application_name = one, two;
SET max_identifier_length = 10;
SET shared_buffers = '1GB';
SET no_such_parameter = 1;
SHOW no_such_parameter;
RESET ALL;
SHOW lock_timeout;
SHOW search_path;
SET search_path = "My Schema", public, 'a,b';
SHOW search_path;
SELECT current_schema, current_schemas(false), current_schemas(true);
SELECT set_config('search_path', '', false);
SELECT current_schema, current_schemas(true);
SELECT set_config('search_path', 'a b', false);
RESET search_path;
SET datestyle = sql, dmy;
SHOW datestyle;
SET datestyle TO DEFAULT;
SET NAMES 'utf-8';
SHOW client_encoding;
SET ROLE NONE;
RESET SESSION AUTHORIZATION;
SELECT current_user = session_user, pg_is_in_recovery(), pg_backend_pid() > 0, pg_sleep(0);
-- unsupported
SET standard_conforming_strings = off;
-- unsupported
SET session_replication_role = replica;

SELECT current_setting('app.tenant', true);
SELECT current_setting('app.tenant');
BEGIN;
SET app.tenant = 'kept';
SET LOCAL app.tenant = 'local';
SAVEPOINT s;
SELECT set_config('App.Tenant', 'inner', false);
ROLLBACK TO s;
SHOW app.tenant;
COMMIT;
SHOW app.tenant;
BEGIN;
SET app.other = 1;
ROLLBACK;
SELECT current_setting('app.other');
SELECT set_config('app.tenant', 'lost', false), 1 / (SELECT count(*) - 1);
SELECT set_config('app.tenant', 'brief', true), current_setting('app.tenant');
SET LOCAL app.tenant = 'ignored';
SHOW app.tenant;
SELECT set_config('bad name.x', '1', false);
SELECT set_config(NULL, '1', false);

-- Transactions.
CREATE TABLE notes (id int PRIMARY KEY, body text DEFAULT 'none', size int GENERATED ALWAYS AS (length(body)) STORED);
COMMIT;
SAVEPOINT outside;
ROLLBACK AND CHAIN;
LOCK notes;
START TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY;
BEGIN;
COMMIT AND CHAIN;
SHOW transaction_isolation;
SELECT * FROM notes FOR UPDATE;
SELECT 1;
COMMIT;
BEGIN;
SELECT 1;
SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
ROLLBACK;
BEGIN;
LOCK TABLE notes IN ACCESS SHARE MODE;
INSERT INTO notes VALUES (1);
SAVEPOINT a;
SET TRANSACTION READ ONLY;
DELETE FROM notes;
RELEASE a;
ROLLBACK TO missing;
ROLLBACK TO a;
INSERT INTO notes VALUES (2);
SAVEPOINT a;
INSERT INTO notes VALUES (3);
RELEASE a;
SELECT count(*) FROM notes;
ROLLBACK TO a;
LOCK notes, missing;
ROLLBACK TO a;
COMMIT;
SELECT id FROM notes;
INSERT INTO notes VALUES (4) \; INSERT INTO notes VALUES (1);
INSERT INTO notes VALUES (5) \; COMMIT \; INSERT INTO notes VALUES (6) \; SELECT 1 / 0;
INSERT INTO notes VALUES (7) \; BEGIN \; INSERT INTO notes VALUES (8);
ROLLBACK;
SELECT 1 \; SAVEPOINT implicit;
SELECT 1 \; VACUUM;
VACUUM ANALYZE notes;
SELECT id FROM notes ORDER BY id;
CREATE TEMPORARY TABLE scratch (id int);
SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY;
INSERT INTO scratch VALUES (1);
DROP TABLE scratch;
DISCARD ALL;
SELECT * FROM scratch;
SHOW default_transaction_read_only;

-- Prepared statements.
PREPARE by_id (bigint) AS SELECT body, $2 || '!' AS remark FROM notes WHERE id = $1;
PREPARE by_id AS SELECT 1;
EXECUTE by_id (1.2, 'hello');
EXECUTE by_id (1);
EXECUTE by_id (true, 'a');
EXECUTE by_id ((SELECT 1), 'a');
PREPARE add AS INSERT INTO notes (id) VALUES ($1) RETURNING *;
EXECUTE add (9);
SELECT name, statement, parameter_types, from_sql FROM pg_prepared_statements ORDER BY name;
ALTER TABLE notes ADD extra int;
EXECUTE add (10);
EXECUTE by_id (9, NULL);
ALTER TABLE notes DROP extra;
DEALLOCATE add;
EXECUTE add (10);
DEALLOCATE ALL;
SELECT $1;

-- Cursors.
DECLARE outside CURSOR FOR SELECT 1;
BEGIN;
DECLARE scrolling SCROLL CURSOR FOR SELECT generate_series(1, 600) AS n;
FETCH 0 scrolling;
FETCH 2 scrolling;
FETCH 0 scrolling;
MOVE 0 scrolling;
FETCH PRIOR scrolling;
FETCH BACKWARD 5 scrolling;
FETCH RELATIVE 300 scrolling;
MOVE FORWARD ALL scrolling;
FETCH BACKWARD 2 scrolling;
FETCH ABSOLUTE -3 scrolling;
FETCH ABSOLUTE 700 scrolling;
FETCH -1 scrolling;
MOVE BACKWARD ALL scrolling;
FETCH LAST scrolling;
FETCH FIRST scrolling;
DECLARE lazy NO SCROLL CURSOR FOR SELECT id FROM notes ORDER BY id;
FETCH lazy;
INSERT INTO notes VALUES (20);
DELETE FROM notes WHERE id = 9;
FETCH ALL lazy;
FETCH lazy;
DECLARE held CURSOR WITH HOLD FOR SELECT id FROM notes ORDER BY id;
FETCH 2 held;
FETCH PRIOR held;
SAVEPOINT s;
DECLARE inner_one CURSOR FOR SELECT 1;
SAVEPOINT t;
TRUNCATE notes;
ROLLBACK TO t;
FETCH PRIOR lazy;
ROLLBACK TO s;
SELECT name, is_holdable, is_binary FROM pg_cursors WHERE name <> '' ORDER BY name;
COMMIT;
FETCH scrolling;
DELETE FROM notes;
BEGIN;
FETCH held;
DECLARE dropped CURSOR WITH HOLD FOR SELECT 1;
ROLLBACK;
FETCH dropped;
FETCH ALL held;
CLOSE held;
CLOSE held;
BEGIN;
DECLARE failing CURSOR FOR SELECT 6 / (3 - n) FROM generate_series(1, 5) AS n;
FETCH 2 failing;
FETCH failing;
ROLLBACK;

-- COPY.
COPY notes FROM STDIN;
1	tab\there \\ \101\x42 \q
2	\N
3	
\.
COPY notes (id) FROM STDIN WHERE id > 4;
4
5
\.
COPY notes FROM STDIN (FORMAT csv, HEADER match, FORCE_NULL (body));
id,body
6,""
7,"two
lines, ""quoted"""
\.
COPY notes FROM STDIN WITH CSV DELIMITER ';' QUOTE '''' ESCAPE '\' NULL 'nil' FORCE NOT NULL body;
8;'it\'s \\ \x'
9;nil
\.
SELECT * FROM notes ORDER BY id;
COPY notes TO STDOUT;
COPY notes (body, id) TO STDOUT (FORMAT csv, HEADER, FORCE_QUOTE (id), NULL 'none');
COPY (SELECT '\.' AS marker) TO STDOUT CSV;
COPY (DELETE FROM notes WHERE id = 9 RETURNING size) TO STDOUT (HEADER, DELIMITER '|');
COPY notes FROM STDIN;
10
\.
COPY notes FROM STDIN;
10	a	b
\.
COPY notes FROM STDIN;
10	a
1	duplicate
\.
COPY notes FROM STDIN (FORMAT csv, HEADER match);
body,id
\.
COPY notes (size) TO STDOUT;
COPY notes (id, id) TO STDOUT;
COPY notes TO STDOUT (FORMAT xml);
COPY notes TO STDOUT (FORMAT csv, FORMAT csv);
COPY notes TO STDOUT (QUOTE '"');
COPY notes TO STDOUT (DELIMITER 'a');
COPY notes (id) TO STDOUT (FORMAT csv, FORCE_QUOTE (body));
BEGIN;
TRUNCATE notes;
COPY notes FROM STDIN (FREEZE);
1	frozen
\.
SAVEPOINT s;
COPY notes FROM STDIN;
2	undone
\.
ROLLBACK TO s;
COMMIT;
SELECT * FROM notes;

-- Advisory locks.
SELECT pg_advisory_lock(1), pg_try_advisory_lock(1), pg_advisory_lock_shared(2, -3);
SELECT classid, objid, objsubid, mode, granted FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid() ORDER BY 1;
SELECT pg_advisory_unlock(1), pg_advisory_unlock(1), pg_advisory_unlock(1), pg_advisory_unlock(2, -3);
SELECT pg_advisory_unlock_all();
SELECT pg_advisory_unlock_shared(2, -3);

-- READ ONLY ends with the savepoint after which it was set.
CREATE SEQUENCE bounded MAXVALUE 5;
BEGIN;
SAVEPOINT reading;
SET TRANSACTION READ ONLY;
RELEASE reading;
SHOW transaction_read_only;
SET TRANSACTION READ ONLY;
SELECT setval('bounded', 6);
ROLLBACK;
DROP SEQUENCE bounded;
