package io.headgate.sql.bind;

import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the columns and entries that names refer to, from the innermost query level outwards. */
final class ColumnResolver {
    private static final Set<String> STORAGE_COLUMNS = Set.of("ctid", "xmin", "xmax", "cmin", "cmax");

    private final QueryLevel level;

    ColumnResolver(QueryLevel level) {
        this.level = level;
    }

    Expr bind(SqlExpression.ColumnReference reference) {
        level.clause().checkColumn();
        List<String> parts = reference.parts();
        String name = parts.getLast();
        if (parts.size() == 1) {
            for (QueryLevel each = level; each != null; each = each.parent()) {
                FromEntry.Column column = findInLevel(each, name);
                if (column != null) {
                    return use(column, reference);
                }
            }
            FromEntry entry = findEntry(null, name);
            if (entry == null) {
                throw new SqlException(SqlState.UNDEFINED_COLUMN, "column \"" + name + "\" does not exist");
            }
            level.statement().record(() -> new TextReference.WholeRow(reference.position(), name));
            return entry.wholeRow();
        }
        FromEntry entry = entry(parts.subList(0, parts.size() - 1));
        FromEntry.Column column = findInEntry(entry, name);
        if (column != null) {
            return use(column, reference);
        }
        return new CallBinder(level)
                .attribute(entry.wholeRow(), name, reference.position())
                .orElseThrow(() -> new SqlException(
                        SqlState.UNDEFINED_COLUMN, "column " + entry.name() + "." + name + " does not exist"));
    }

    /** Binds {@code t.*} where it is one value. */
    Expr wholeRow(SqlExpression.Star star) {
        level.clause().checkColumn();
        if (star.qualifier().isEmpty()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "* is not allowed here");
        }
        return entry(star.qualifier()).wholeRow();
    }

    /** Returns the columns of {@code *} or {@code t.*}. */
    List<FromEntry.Column> expand(SqlExpression.Star star) {
        List<FromEntry.Column> all;
        try {
            all = star.qualifier().isEmpty()
                    ? allColumns()
                    : entry(star.qualifier()).columns();
        } catch (SqlException e) {
            throw e.at(star.position());
        }
        List<FromEntry.Column> columns = all.stream()
                .filter(column -> !(column.value() instanceof PlanVariable
                        && level.statement().hiddenColumns().contains(column.value())))
                .toList();
        level.statement().count(columns.size());
        level.statement()
                .record(() -> new TextReference.Star(
                        star.position(),
                        columns.stream()
                                .map(column -> reference(column, star.position()))
                                .toList()));
        return columns;
    }

    static boolean isSystemColumn(String name) {
        return name.equals("tableoid") || STORAGE_COLUMNS.contains(name);
    }

    /** Returns whether a name is a column of this very level. */
    boolean isLocalColumn(String name) {
        return findInLevel(level, name) != null;
    }

    private List<FromEntry.Column> allColumns() {
        List<FromScope.Item> items = level.scope().items().stream()
                .filter(FromScope.Item::showsColumns)
                .toList();
        if (items.isEmpty()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "SELECT * with no tables specified is not valid");
        }
        return items.stream().flatMap(item -> item.entry().columns().stream()).toList();
    }

    private Expr use(FromEntry.Column column, SqlExpression.ColumnReference written) {
        if (written.position() > 0) {
            level.statement().record(() -> reference(column, written.position()));
        }
        return column.value();
    }

    /** Finds the spelling of a column that stays valid when other tables get a column of that name. */
    private TextReference.Column reference(FromEntry.Column column, int position) {
        String qualifier = column.qualifier();
        boolean isSpelled = qualifier == null
                ? isOnlyMatch(
                        column,
                        FromScope.Item::showsColumns,
                        item -> !item.entry().columns(column.name()).isEmpty())
                : isOnlyMatch(
                        column,
                        FromScope.Item::showsName,
                        item -> qualifier.equals(item.entry().name()));
        return new TextReference.Column(position, qualifier, column.name(), isSpelled, column.stored());
    }

    private boolean isOnlyMatch(
            FromEntry.Column column, Predicate<FromScope.Item> isShown, Predicate<FromScope.Item> matches) {
        for (QueryLevel each = level; each != null; each = each.parent()) {
            List<FromScope.Item> found = each.scope().visibleItems().stream()
                    .filter(isShown.and(matches))
                    .toList();
            if (!found.isEmpty()) {
                return found.size() == 1
                        && found.getFirst().entry().columns(column.name()).equals(List.of(column));
            }
        }
        return false;
    }

    private static FromEntry.@Nullable Column findInLevel(QueryLevel searched, String name) {
        FromEntry.Column found = null;
        for (FromScope.Item item : searched.scope().visibleItems()) {
            FromEntry.Column column = item.showsColumns() ? findInEntry(item.entry(), name) : null;
            if (column != null) {
                if (found != null) {
                    throw ambiguous(name);
                }
                checkLateral(item);
                found = column;
            }
        }
        return found;
    }

    private static FromEntry.@Nullable Column findInEntry(FromEntry entry, String name) {
        List<FromEntry.Column> columns = entry.columns(name);
        if (columns.size() > 1) {
            throw ambiguous(name);
        }
        if (!columns.isEmpty()) {
            return columns.getFirst();
        }
        CatalogRelation relation = entry.relation();
        if (relation == null || !entry.hasSystemColumns()) {
            return null;
        }
        if (STORAGE_COLUMNS.contains(name)) {
            throw SqlException.unsupported("the system column " + name);
        }
        return name.equals("tableoid") ? new FromEntry.Column(name, entry.tableOid(relation), null, null) : null;
    }

    private FromEntry entry(List<String> qualifier) {
        if (qualifier.size() > 3) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "improper qualified name (too many dotted names): " + String.join(".", qualifier));
        }
        QualifiedName name = QualifiedName.of(qualifier, 0);
        CatalogNames.checkDatabase(name);
        FromEntry entry = findEntry(name.schema(), name.name());
        if (entry != null) {
            return entry;
        }
        for (QueryLevel each = level; each != null; each = each.parent()) {
            if (each.scope().hasDeclared(name.name())) {
                throw invalidReference(SqlState.UNDEFINED_TABLE, name.name());
            }
        }
        throw new SqlException(SqlState.UNDEFINED_TABLE, "missing FROM-clause entry for table \"" + name.name() + "\"");
    }

    private @Nullable FromEntry findEntry(@Nullable String schema, String name) {
        for (QueryLevel each = level; each != null; each = each.parent()) {
            FromEntry found = null;
            for (FromScope.Item item : each.scope().visibleItems()) {
                if (item.showsName() && isNamed(item.entry(), schema, name)) {
                    if (found != null) {
                        throw new SqlException(
                                SqlState.AMBIGUOUS_ALIAS, "table reference \"" + name + "\" is ambiguous");
                    }
                    checkLateral(item);
                    found = item.entry();
                }
            }
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static boolean isNamed(FromEntry entry, @Nullable String schema, String name) {
        CatalogRelation relation = entry.unaliasedRelation();
        return name.equals(entry.name())
                && (schema == null || (relation != null && relation.schema().equals(schema)));
    }

    private static void checkLateral(FromScope.Item item) {
        if (item.lateral() == FromScope.Lateral.FORBIDDEN) {
            throw invalidReference(
                    SqlState.INVALID_COLUMN_REFERENCE,
                    Objects.requireNonNullElse(item.entry().name(), "unnamed_join"));
        }
    }

    private static SqlException invalidReference(SqlState state, String name) {
        return new SqlException(state, "invalid reference to FROM-clause entry for table \"" + name + "\"")
                .withHint("This part of the query cannot see that table.");
    }

    static SqlException ambiguous(String column) {
        return new SqlException(SqlState.AMBIGUOUS_COLUMN, "column reference \"" + column + "\" is ambiguous");
    }
}
