package io.headgate.sql.pgcatalog;

import io.headgate.sql.activity.ActivityContext;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnBounds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.function.FunctionContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One scan of a catalog relation: the objects to describe, and the rows so far. Confined to the session's thread. */
final class CatalogScan {
    private final ComputedRelation relation;
    private final FunctionContext context;
    private final List<ColumnBounds> bounds;
    private final List<@Nullable Object[]> rows = new ArrayList<>();

    CatalogScan(ComputedRelation relation, FunctionContext context, List<ColumnBounds> bounds) {
        this.relation = relation;
        this.context = context;
        this.bounds = bounds;
    }

    CatalogSnapshot snapshot() {
        return CatalogSnapshot.of(context);
    }

    ActivityContext activity() {
        return (ActivityContext) context;
    }

    SchemaCatalog catalog() {
        return snapshot().catalog();
    }

    DefinitionPrinter printer() {
        return new DefinitionPrinter(context, /* isPretty= */ false);
    }

    /** Returns the relations of a kind, without those that the query excludes by oid or by name. */
    <T extends CatalogRelation> List<T> relations(Class<T> kind) {
        return candidates().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns the tables and views of all kinds. */
    List<CatalogRelation> tablesAndViews() {
        return relations(CatalogRelation.class).stream()
                .filter(each -> "rv".indexOf(RelationRows.kind(each)) >= 0)
                .toList();
    }

    /** Appends a row, and returns it to be filled. */
    CatalogRow add() {
        context.checkCancelled();
        @Nullable Object[] values = relation.emptyRow();
        rows.add(values);
        return new CatalogRow(relation, values);
    }

    List<@Nullable Object[]> rows() {
        return rows;
    }

    private Stream<CatalogRelation> candidates() {
        List<Object> keys = bounds.stream()
                .filter(bound -> bound.lowest() != null && bound.lowest().equals(bound.highest()))
                .map(bound -> Objects.requireNonNull(bound.lowest()))
                .toList();
        for (Object key : keys) {
            if (key instanceof Long oid) {
                return snapshot().relation(oid).stream();
            }
        }
        return catalog().relations().stream().filter(each -> keys.isEmpty() || keys.contains(each.name()));
    }
}
