package io.headgate.sql.bind;

/** The places outside a query in which an expression can occur. */
public enum TableExpressionKind {
    DEFAULT(Clause.DEFAULT),
    CHECK(Clause.CHECK),
    GENERATED(Clause.GENERATED),
    INDEX_KEY(Clause.INDEX_KEY),
    INDEX_PREDICATE(Clause.INDEX_PREDICATE),
    /** The conversion in {@code ALTER COLUMN TYPE}. */
    USING(Clause.USING),
    EXECUTE_ARGUMENT(Clause.EXECUTE_ARGUMENT),
    COPY_WHERE(Clause.COPY_WHERE);

    final Clause clause;

    TableExpressionKind(Clause clause) {
        this.clause = clause;
    }

    boolean isCondition() {
        return this == CHECK || this == INDEX_PREDICATE || this == COPY_WHERE;
    }

    boolean mustBeImmutable() {
        return this == GENERATED || this == INDEX_KEY || this == INDEX_PREDICATE;
    }
}
