SELECT oid, typname AS name, format_type(oid, NULL) AS sql_name, typtype AS kind, typcategory AS category,
    typispreferred AS preferred, typlen AS length, typarray AS array
FROM pg_type
WHERE oid < 10000 AND typtype <> 'c' AND typname !~ '^_' OR typname IN ('int2vector', 'oidvector')
ORDER BY oid
