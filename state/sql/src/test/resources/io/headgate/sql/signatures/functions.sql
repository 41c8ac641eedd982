-- initdb creates information_schema, so the id of its one function here differs between builds.
SELECT CASE WHEN proname = '_pg_expandarray' THEN 13208 ELSE p.oid END AS oid,
    proname AS name, proargtypes::text AS parameters, prorettype AS result,
    concat(coalesce(aggkind, prokind), provolatile, CASE WHEN proisstrict THEN 'n' ELSE '-' END,
        CASE WHEN proretset THEN 's' ELSE '-' END) AS flags,
    provariadic AS variadic, coalesce(aggnumdirectargs, 0) AS direct,
    coalesce(array_to_string(proargnames[1:pronargs], ' '), '') AS names,
    coalesce(pg_get_expr(proargdefaults, 0), '') AS defaults,
    coalesce((SELECT string_agg(name || ':' || type, ' ' ORDER BY place)
        FROM unnest(proargnames, proallargtypes, proargmodes) WITH ORDINALITY AS a (name, type, mode, place)
        WHERE mode = 'o'), '') AS outputs
FROM pg_proc p LEFT JOIN pg_aggregate ON aggfnoid = p.oid
WHERE (pronamespace = 'pg_catalog'::regnamespace OR proname = '_pg_expandarray')
    AND NOT (proargtypes::oid[] || prorettype) && ARRAY['internal', 'cstring', 'trigger']::regtype[]::oid[]
ORDER BY pronamespace, proname, proargtypes::text
