package io.headgate.sql.ddl;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Visits the queries and expressions of all definitions in a catalog, bound against that catalog. */
final class StoredTexts {
    private final BindContext binding;

    /** A text, with the object that is dropped if something in the text is. */
    record Bound(SchemaObject owner, StoredSql sql) {}

    /** Maps the text of an object. */
    private interface Visitor {
        String visit(SchemaObject owner, CatalogRelation in, String text, Supplier<StoredSql> bind);
    }

    StoredTexts(BindContext binding) {
        this.binding = binding;
    }

    List<Bound> all() {
        return collect(null);
    }

    /** Returns at least the texts that refer to a relation or its columns. */
    List<Bound> about(CatalogRelation subject) {
        return collect(subject);
    }

    private List<Bound> collect(@Nullable CatalogRelation subject) {
        var texts = new ArrayList<Bound>();
        visit((owner, in, text, bind) -> {
            if (mayMention(subject, in, text)) {
                ifValid(bind).ifPresent(sql -> texts.add(new Bound(owner, sql)));
            }
            return text;
        });
        return texts;
    }

    SchemaCatalog rewriteAll(Function<StoredSql, String> rewrite) {
        return rewrite(null, rewrite);
    }

    /** Returns the catalog with at least the texts rewritten that refer to a relation, or with all if it is null. */
    SchemaCatalog rewrite(@Nullable CatalogRelation subject, Function<StoredSql, String> rewrite) {
        return visit((_, in, text, bind) ->
                mayMention(subject, in, text) ? ifValid(bind).map(rewrite).orElse(text) : text);
    }

    /** Avoids binding most texts. Stored text spells a relation's name as it is, except for doubled quotes. */
    private static boolean mayMention(@Nullable CatalogRelation subject, CatalogRelation in, String text) {
        return subject == null
                || subject.oid() == in.oid()
                || !subject.name().matches("\\w+")
                || text.toLowerCase(Locale.ROOT).contains(subject.name().toLowerCase(Locale.ROOT));
    }

    /** Returns the result of binding text, unless the engine rejects the text. */
    static <T> Optional<T> ifValid(Supplier<T> bind) {
        try {
            return Optional.of(bind.get());
        } catch (SqlException rejected) {
            // After a conflict, a lack of memory, a cancellation or a defect, the text may well be valid.
            if (Stream.of("40", "53", "57", "XX").anyMatch(rejected.state().code()::startsWith)) {
                throw rejected;
            }
            return Optional.empty();
        }
    }

    private SchemaCatalog visit(Visitor visitor) {
        SchemaCatalog catalog = binding.catalog();
        return catalog.with(visit(catalog.stored(), visitor), visit(catalog.temporary(), visitor));
    }

    private StoredCatalog visit(StoredCatalog catalog, Visitor visitor) {
        var relations = new ArrayList<CatalogRelation>();
        for (CatalogRelation relation : catalog.relations()) {
            binding.values().checkCancelled();
            relations.add(
                    switch (relation) {
                        case TableDefinition table -> new TableVisit(table, visitor).result();
                        case ViewDefinition view ->
                            view.withQuery(
                                    view.columns(),
                                    visitor.visit(
                                            new SchemaObject.Relation(view.oid()),
                                            view,
                                            view.querySql(),
                                            () -> StoredSql.ofQuery(view.querySql(), binding)));
                        default -> relation;
                    });
        }
        return relations.equals(catalog.relations()) ? catalog : catalog.withRelations(relations);
    }

    private final class TableVisit {
        private final TableDefinition table;
        private final Visitor visitor;

        TableVisit(TableDefinition table, Visitor visitor) {
            this.table = table;
            this.visitor = visitor;
        }

        TableDefinition result() {
            return table.withColumns(table.columns().stream().map(this::column).toList())
                    .withChecks(table.checks().stream().map(this::check).toList())
                    .withIndexes(table.indexes().stream().map(this::index).toList());
        }

        private ColumnDefinition column(ColumnDefinition column) {
            return column.withDefault(text(
                            new SchemaObject.Default(table.oid(), column.number()),
                            column.defaultSql(),
                            TableExpressionKind.DEFAULT,
                            column))
                    .withGenerated(text(
                            new SchemaObject.Column(table.oid(), column.number()),
                            column.generatedSql(),
                            TableExpressionKind.GENERATED,
                            column));
        }

        private CheckConstraint check(CheckConstraint check) {
            String sql = text(
                    new SchemaObject.Constraint(table.oid(), check.oid()),
                    check.sql(),
                    TableExpressionKind.CHECK,
                    null);
            return check.with(check.name(), Objects.requireNonNull(sql), check.isValid());
        }

        private IndexDefinition index(IndexDefinition index) {
            var owner = new SchemaObject.Relation(index.oid());
            List<IndexKey> keys = index.keys().stream()
                    .map(key ->
                            key.with(text(owner, key.expressionSql(), TableExpressionKind.INDEX_KEY, null), key.type()))
                    .toList();
            return index.withKeys(keys, text(owner, index.predicateSql(), TableExpressionKind.INDEX_PREDICATE, null));
        }

        private @Nullable String text(
                SchemaObject owner,
                @Nullable String text,
                TableExpressionKind kind,
                @Nullable ColumnDefinition target) {
            if (text == null) {
                return null;
            }
            DataType type = target == null ? null : target.type();
            int modifier = target == null ? ValueCodec.NO_MODIFIER : target.modifier();
            return visitor.visit(
                    owner, table, text, () -> StoredSql.ofExpression(text, table, kind, type, modifier, binding));
        }
    }
}
