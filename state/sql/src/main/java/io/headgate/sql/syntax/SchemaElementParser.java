package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Parses the statements inside {@code CREATE SCHEMA}. */
final class SchemaElementParser {
    /** The order in which PostgreSQL runs them, so that a view may precede its table. */
    private static final List<Class<?>> ORDER = List.of(
            SchemaStatement.CreateSequence.class,
            SchemaStatement.CreateTable.class,
            SchemaStatement.CreateView.class,
            SchemaStatement.CreateIndex.class);

    private SchemaElementParser() {}

    /** Returns the statements in the order in which they run. */
    static List<SchemaStatement> elements(TokenCursor in, String schema) {
        var elements = new ArrayList<SchemaStatement>();
        while (in.accept("create")) {
            if (in.at("schema") || !(SchemaParser.create(in) instanceof SchemaStatement element)) {
                throw in.syntaxError();
            }
            switch (element) {
                case SchemaStatement.CreateSequence sequence ->
                    check(sequence.name(), sequence.persistence() == SchemaStatement.Persistence.TEMPORARY, schema);
                case SchemaStatement.CreateTable(var table, var _) ->
                    check(table.name(), table.persistence() == SchemaStatement.Persistence.TEMPORARY, schema);
                case SchemaStatement.CreateView view -> check(view.name(), view.temporary(), schema);
                case SchemaStatement.CreateIndex index -> check(index.table(), /* isTemporary= */ false, schema);
                default -> throw in.syntaxError();
            }
            elements.add(element);
        }
        in.reject("GRANT", "grant");
        elements.sort(Comparator.comparingInt(element -> ORDER.indexOf(element.getClass())));
        return List.copyOf(elements);
    }

    private static void check(QualifiedName name, boolean isTemporary, String schema) {
        if (name.schema() != null && !name.schema().equals(schema)) {
            throw new SqlException(
                    SqlState.INVALID_SCHEMA_DEFINITION, "\"" + name + "\" is not in the schema being created");
        }
        if (isTemporary) {
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION, "cannot create temporary relation in non-temporary schema");
        }
    }
}
