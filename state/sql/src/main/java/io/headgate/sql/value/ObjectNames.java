package io.headgate.sql.value;

import java.util.Optional;

/** Translates between the ids and the names of catalog objects, under the session's search path. */
public interface ObjectNames {
    /** The kinds of objects that have an object identifier type. */
    enum Kind {
        RELATION,
        TYPE,
        SCHEMA,
        ROLE,
        FUNCTION,
        FUNCTION_WITH_PARAMETERS
    }

    /** Returns the id of the object with a name in SQL syntax, or throws PostgreSQL's error for that kind. */
    long oid(Kind kind, String name);

    /** Returns the name in SQL syntax, qualified if the search path does not find it. */
    Optional<String> name(Kind kind, long oid);
}
