package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs pending checks against the current definitions, and skips those of constraints that have been dropped. */
final class ConstraintRunner {
    private final QueryContext context;
    private final Map<Integer, Optional<ForeignKeyChecks>> foreignKeys = new HashMap<>();

    ConstraintRunner(QueryContext context) {
        this.context = context;
    }

    void run(PendingCheck check) {
        switch (check) {
            case PendingCheck.Referencing row -> foreignKey(check).ifPresent(key -> key.checkReferencing(row.values()));
            case PendingCheck.Referenced row ->
                foreignKey(check).ifPresent(key -> key.followReferenced(row.before(), row.after()));
            case PendingCheck.Unique row -> index(check).ifPresent(index -> checkUnique(index, row.values()));
            case PendingCheck.WholeTable _ -> {
                foreignKey(check).ifPresent(ForeignKeyChecks::checkAllRows);
                index(check).ifPresent(index -> IndexBuilder.checkDeferrable(context, index));
            }
        }
    }

    private Optional<ForeignKeyChecks> foreignKey(PendingCheck check) {
        return foreignKeys.computeIfAbsent(
                check.constraint(),
                oid -> context.catalog()
                        .relation(check.table())
                        .map(TableDefinition.class::cast)
                        .flatMap(table -> table.foreignKeys().stream()
                                .filter(key -> key.oid() == oid)
                                .findFirst()
                                .map(key -> ForeignKeyChecks.locking(context, table, key))));
    }

    private Optional<IndexDefinition> index(PendingCheck check) {
        return context.catalog().relation(check.constraint()).map(IndexDefinition.class::cast);
    }

    private void checkUnique(IndexDefinition index, List<@Nullable Object> values) {
        TableDefinition table = context.catalog().table(index.table());
        new UniqueKeys(context, table).checkAtMost(1, index, values);
    }
}
