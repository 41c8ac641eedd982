CREATE TABLE jobs (id int PRIMARY KEY);
INSERT INTO jobs VALUES (1), (2), (3);

-- A cursor that locks rows moves only forward.
BEGIN;
DECLARE queue CURSOR FOR SELECT id FROM jobs ORDER BY id FOR UPDATE;
SELECT is_scrollable FROM pg_cursors WHERE name = 'queue';
FETCH 2 FROM queue;
FETCH PRIOR FROM queue;
ROLLBACK;

-- A cursor that has failed keeps its name until the transaction ends.
BEGIN;
DECLARE shares CURSOR WITH HOLD FOR SELECT 6 / (id - 1) FROM jobs;
SAVEPOINT attempt;
FETCH ALL FROM shares;
ROLLBACK TO attempt;
FETCH shares;
ROLLBACK TO attempt;
SELECT name FROM pg_cursors WHERE name = 'shares';
COMMIT;
FETCH shares;

BEGIN;
SELECT 1;
SET TRANSACTION NOT DEFERRABLE;
ROLLBACK;

-- Settings
SET application_name = 'café';
SHOW application_name;
SELECT set_config('application_name', repeat('ab', 40), false);
SELECT set_config('work_mem', '0x100', false), set_config('work_mem', '01000', false), set_config('work_mem', '0x10MB', false);
SELECT set_config('lock_timeout', '1.0001min', false), set_config('lock_timeout', '1.5s', false),
    set_config('lock_timeout', '1500us', false), set_config('lock_timeout', '010.5s', false);
SET client_min_messages = info;
SHOW client_min_messages;
RESET ALL;
SELECT name, vartype, min_val, max_val, enumvals FROM pg_settings
WHERE name IN ('IntervalStyle', 'bytea_output', 'extra_float_digits') ORDER BY 1;

-- Options
EXPLAIN (TIMING) SELECT 1;
EXPLAIN (ANALYZE, WAL, ANALYZE off) SELECT 1;
COPY jobs TO STDOUT (FORMAT csv, FORCE_QUOTE (id, id));

COPY jobs FROM STDIN (FREEZE);
4
\.
BEGIN;
TRUNCATE jobs;
COPY jobs FROM STDIN (FREEZE);
5
\.
CREATE TEMPORARY TABLE drafts (id int);
COPY drafts FROM STDIN (FREEZE);
6
\.
COMMIT;
TABLE jobs;
COPY pg_indexes TO STDOUT;
