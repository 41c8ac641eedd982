package io.headgate.sql.bind.text;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A place in SQL text whose meaning depends on the catalog or on the session. Positions count from 1. */
public sealed interface TextReference {
    /**
     * A column of a table or view.
     *
     * @param isAliased whether the text calls it by an alias, which stays when the column is renamed
     */
    record StoredColumn(int relation, int number, boolean isAliased) {
        public StoredColumn aliased() {
            return new StoredColumn(relation, number, true);
        }
    }

    /** The name of a table, view or sequence in {@code FROM}. */
    record Relation(int position, CatalogRelation relation, boolean hasAlias) implements TextReference {}

    /**
     * The name of a column.
     *
     * @param isSpelled whether the qualifier and the name together refer to this column, at this place
     */
    record Column(
            int position,
            @Nullable String qualifier,
            String name,
            boolean isSpelled,
            @Nullable StoredColumn stored) implements TextReference {}

    /** {@code *} or {@code t.*}, where it stands for several columns. */
    record Star(int position, List<Column> columns) implements TextReference {}

    /** A column that {@code USING} or {@code NATURAL} compares, or that is selected as a field of a row. */
    record IndirectColumn(StoredColumn stored) implements TextReference {}

    /** The bare name of a table as a value, which a later column of that name would capture. */
    record WholeRow(int position, String name) implements TextReference {}

    /** A name that is a whole item of a list, in which {@code t.*} would stand for several values. */
    record ListItem(int position) implements TextReference {}

    /** The name of a result column in {@code GROUP BY}, which a later input column of that name would capture. */
    record GroupedResult(int position, int number) implements TextReference {}

    /** A join with an alias, with the positions of the tables whose names that hides. */
    record AliasedJoin(List<Integer> tables) implements TextReference {}

    /** A natural join, with the offset after its right side. */
    record NaturalJoin(int position, int end, List<String> columns) implements TextReference {}

    /** A result column named after the column at {@code position}; an alias could follow at {@code end}. */
    record ImplicitName(int position, int end, String name) implements TextReference {}

    /** A primary key in {@code GROUP BY}, which lets the query use the other columns of its table. */
    record GroupedKey(int index) implements TextReference {}

    /** The name of a type. */
    record Type(int position, DataType type) implements TextReference {}

    /** A string literal, with the value that it was read as. */
    record Literal(int position, Expr.Constant value) implements TextReference {}
}
