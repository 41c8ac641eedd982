package io.headgate.sql.bind;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;

/** The places of an expression, with the constructs that each allows. */
enum Clause {
    SELECT_LIST("SELECT", Allows.EVERYTHING),
    ORDER_BY("ORDER BY", Allows.EVERYTHING),
    DISTINCT_ON("DISTINCT ON", Allows.EVERYTHING),
    GROUP_BY("GROUP BY", Allows.SETS),
    HAVING("HAVING", Allows.AGGREGATES),
    WINDOW_KEY("window definitions", Allows.AGGREGATES_AND_SETS),
    WINDOW_FRAME("window frames", Allows.SUBQUERIES),
    FILTER("FILTER", Allows.SUBQUERIES),
    FROM("FROM", Allows.SUBQUERIES),
    FROM_FUNCTION("functions in FROM", Allows.SETS),
    JOIN_CONDITION("JOIN conditions", Allows.SUBQUERIES),
    WHERE("WHERE", Allows.SUBQUERIES),
    LIMIT("LIMIT", Allows.SUBQUERIES),
    OFFSET("OFFSET", Allows.SUBQUERIES),
    VALUES("VALUES", Allows.SUBQUERIES),
    SINGLE_INSERTED_ROW("VALUES", Allows.SETS),
    UPDATE("UPDATE", Allows.SUBQUERIES),
    MERGE_WHEN("MERGE WHEN conditions", Allows.SUBQUERIES),
    RETURNING("RETURNING", Allows.SUBQUERIES),
    DEFAULT("DEFAULT expressions", Allows.NOTHING),
    CHECK("check constraints", Allows.NOTHING),
    GENERATED("column generation expressions", Allows.NOTHING),
    INDEX_KEY("index expressions", Allows.NOTHING),
    INDEX_PREDICATE("index predicates", Allows.NOTHING),
    USING("transform expressions", Allows.NOTHING),
    EXECUTE_ARGUMENT("EXECUTE parameters", Allows.NOTHING),
    COPY_WHERE("COPY FROM WHERE conditions", Allows.NOTHING);

    /** Everything but {@code NOTHING} includes subqueries. */
    private enum Allows {
        NOTHING,
        SUBQUERIES,
        SETS,
        AGGREGATES,
        AGGREGATES_AND_SETS,
        EVERYTHING
    }

    private final String description;
    private final Allows allows;

    Clause(String description, Allows allows) {
        this.description = description;
        this.allows = allows;
    }

    /** Returns whether expressions here are matched with grouping or sort keys. */
    boolean hasKeys() {
        return this == GROUP_BY || allowsAggregates();
    }

    private boolean allowsAggregates() {
        return allows.compareTo(Allows.AGGREGATES) >= 0;
    }

    void checkSubquery() {
        check(allows != Allows.NOTHING, SqlState.FEATURE_NOT_SUPPORTED, "subqueries");
    }

    void checkAggregate() {
        check(allowsAggregates(), SqlState.GROUPING_ERROR, "aggregate functions");
    }

    void checkWindowCall() {
        check(allows == Allows.EVERYTHING, SqlState.WINDOWING_ERROR, "window functions");
    }

    void checkSetReturningCall() {
        boolean isAllowed = allows == Allows.SETS || allows.compareTo(Allows.AGGREGATES_AND_SETS) >= 0;
        check(isAllowed, SqlState.FEATURE_NOT_SUPPORTED, "set-returning functions");
    }

    void checkColumn() {
        check(this != DEFAULT, SqlState.FEATURE_NOT_SUPPORTED, "column references");
    }

    private void check(boolean isAllowed, SqlState state, String construct) {
        if (!isAllowed) {
            throw new SqlException(state, construct + " are not allowed in " + description);
        }
    }

    @Override
    public String toString() {
        return description;
    }
}
