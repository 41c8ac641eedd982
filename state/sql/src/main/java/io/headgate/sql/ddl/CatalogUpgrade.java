package io.headgate.sql.ddl;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.value.ValueContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives the views of a catalog in format 1 their columns, and qualifies its texts. What cannot be bound stays. */
final class CatalogUpgrade {
    private final FunctionTable functions;
    private final ValueContext values;

    CatalogUpgrade(FunctionTable functions, ValueContext values) {
        this.functions = functions;
        this.values = values;
    }

    SchemaCatalog apply(SchemaCatalog stored) {
        SchemaCatalog catalog = stored;
        var waiting = new ArrayList<>(stored.stored().all(ViewDefinition.class));
        // A view that has been replaced comes after those that use it.
        int before = Integer.MAX_VALUE;
        while (waiting.size() < before) {
            before = waiting.size();
            for (ViewDefinition view : List.copyOf(waiting)) {
                var binding = new BindContext(catalog, functions, values);
                Optional<ViewDefinition> described = StoredTexts.ifValid(
                                () -> StoredSql.ofQuery(view.querySql(), binding))
                        .filter(query -> waiting.stream()
                                .noneMatch(other -> query.relationOids().contains(other.oid())))
                        .flatMap(query -> StoredTexts.ifValid(() -> describe(view, query)));
                if (described.isPresent()) {
                    catalog = catalog.with(catalog.stored().with(described.get()), catalog.temporary());
                    waiting.remove(view);
                }
            }
        }
        return new StoredTexts(new BindContext(catalog, functions, values)).rewriteAll(StoredSql::qualified);
    }

    private static ViewDefinition describe(ViewDefinition view, StoredSql query) {
        return view.withQuery(
                ViewCreation.columns(
                        query,
                        view.columns().stream().map(ColumnDefinition::name).toList()),
                view.querySql());
    }
}
