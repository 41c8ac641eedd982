SELECT oid, oprname AS name, oprleft AS left, oprright AS right, oprcode::oid AS function
FROM pg_operator ORDER BY oprname, oprleft, oprright
