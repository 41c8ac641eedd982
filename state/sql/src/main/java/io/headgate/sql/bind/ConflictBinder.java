package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprKey;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.IndexElement;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Binds {@code ON CONFLICT}, and infers the unique indexes that it refers to. */
final class ConflictBinder {
    private final QueryLevel level;
    private final StatementState statement;
    private final TableDefinition table;
    private final List<PlanVariable> existing;
    private final ModificationBinder target;

    ConflictBinder(QueryLevel level, ModificationBinder target) {
        this.level = level;
        statement = level.statement();
        table = target.table();
        existing = FromEntry.variables(table);
        this.target = target;
    }

    RowChange.OnConflict bind(SqlQuery.OnConflict clause) {
        level.scope().add(target.entry(existing));
        try {
            boolean updates = !clause.assignments().isEmpty();
            if (updates && clause.keys().isEmpty() && clause.constraint() == null) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR,
                        "ON CONFLICT DO UPDATE requires inference specification or constraint name");
            }
            List<IndexDefinition> arbiters = arbiters(clause);
            RowChange.ConflictUpdate update = updates ? update(clause) : null;
            checkArbiters(clause, arbiters);
            return new RowChange.OnConflict(arbiters, update);
        } catch (SqlException e) {
            throw e.at(clause.position());
        }
    }

    private RowChange.ConflictUpdate update(SqlQuery.OnConflict clause) {
        List<PlanVariable> excluded = FromEntry.variables(table);
        level.scope().add(target.excluded(excluded));
        SetClause set = SetClause.bind(target.inTable(clause.assignments()), table, existing, level);
        Expr condition = level.condition(clause.where(), Clause.WHERE);
        return new RowChange.ConflictUpdate(existing, excluded, condition, set.shared(), set.newRow());
    }

    private List<IndexDefinition> arbiters(SqlQuery.OnConflict clause) {
        List<IndexDefinition> unique =
                table.indexes().stream().filter(IndexDefinition::isUnique).toList();
        if (clause.constraint() != null) {
            return List.of(constraint(clause.constraint(), unique));
        }
        if (clause.keys().isEmpty()) {
            return unique;
        }
        Set<ExprKey> keys = clause.keys().stream().map(this::key).collect(Collectors.toSet());
        Expr predicate = level.condition(clause.indexPredicate(), Clause.INDEX_PREDICATE);
        List<IndexDefinition> arbiters = unique.stream()
                .filter(index -> index.isReady() && keys.equals(keys(index)) && covers(predicate, index))
                .filter(index -> clause.keys().stream().allMatch(key -> hasOperatorClass(index, key)))
                .toList();
        // PostgreSQL also accepts another class of the same operator family.
        if (arbiters.isEmpty() && clause.keys().stream().anyMatch(key -> key.operatorClass() != null)) {
            throw SqlException.unsupported("an operator class in ON CONFLICT that the index does not name");
        }
        return arbiters;
    }

    private static void checkArbiters(SqlQuery.OnConflict clause, List<IndexDefinition> arbiters) {
        if (arbiters.isEmpty() && !clause.keys().isEmpty()) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE,
                    "there is no unique or exclusion constraint matching the ON CONFLICT specification");
        }
        if (arbiters.stream().anyMatch(index -> index.deferral().isDeferrable())) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "ON CONFLICT does not support deferrable unique constraints as arbiters");
        }
    }

    private IndexDefinition constraint(String name, List<IndexDefinition> unique) {
        boolean isView = target.target().isView();
        if (!isView
                && (table.checks().stream().anyMatch(check -> check.name().equals(name))
                        || table.foreignKeys().stream()
                                .anyMatch(key -> key.name().equals(name)))) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "constraint in ON CONFLICT clause has no associated index");
        }
        return unique.stream()
                .filter(index -> !isView && index.isConstraint() && index.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new SqlException(
                        SqlState.UNDEFINED_OBJECT,
                        "constraint \"" + name + "\" for table \""
                                + target.target().relation().name() + "\" does not exist"));
    }

    private ExprKey key(IndexElement element) {
        if (element.explicitOrder()) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE, "a sort order is not allowed in ON CONFLICT clause");
        }
        if (element.collation() != null) {
            throw SqlException.unsupported("COLLATE in ON CONFLICT");
        }
        return statement.key(level.bind(element.key().expression(), Clause.INDEX_KEY));
    }

    private Set<ExprKey> keys(IndexDefinition index) {
        return index.keys().stream()
                .map(key -> key.expressionSql() == null
                        ? existing.get(table.position(key.column()))
                        : stored(key.expressionSql()))
                .map(statement::key)
                .collect(Collectors.toSet());
    }

    private static boolean hasOperatorClass(IndexDefinition index, IndexElement element) {
        QualifiedName wanted = element.operatorClass();
        return wanted == null
                || index.keys().stream()
                        .anyMatch(key -> wanted.name()
                                .equals(Objects.requireNonNullElse(
                                        key.operatorClass(), key.type().name() + "_ops")));
    }

    private boolean covers(Expr predicate, IndexDefinition index) {
        return index.predicateSql() == null
                || new Implication(statement).holds(predicate, stored(index.predicateSql()));
    }

    /** Binds an expression of an index on the variables of the existing row. */
    private Expr stored(String sql) {
        QueryLevel own = level.isolatedChild();
        own.scope().add(FromEntry.ofRelation(own, table, null, existing));
        return statement.inStoredText(() -> own.bind(SqlParser.expression(sql), Clause.INDEX_KEY));
    }
}
