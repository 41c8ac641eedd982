package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.ExprKey;
import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values that a query computes for each row: its result columns, followed by the keys of its other clauses that
 * are not among them. A key that equals a column is that column, so it is evaluated once.
 */
final class SelectList {
    /** A value. It changes as the query is rewritten for grouping. */
    static final class Entry {
        private final @Nullable String name;
        private final int position;
        private Expr value;
        private boolean isCollatedC;

        /** Counts the entries from 1 in the order in which they first became a key; 0 for none. */
        private int keyNumber;

        private Entry(@Nullable String name, Expr value, int position) {
            this.name = name;
            this.value = value;
            this.position = position;
            isCollatedC = ImplicitCollation.isC(value);
        }

        /** Is null unless the entry is a result column. */
        @Nullable
        String name() {
            return name;
        }

        int position() {
            return position;
        }

        Expr value() {
            return value;
        }

        /** Returns a new variable for the value. */
        PlanVariable newVariable() {
            return new PlanVariable(
                    Objects.requireNonNullElse(name, "key"), value.type(), value.modifier(), isCollatedC);
        }

        void replace(Expr other) {
            value = other;
        }

        int keyNumber() {
            return keyNumber;
        }
    }

    private final QueryLevel level;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Entry> columns = new ArrayList<>();

    /** Has the first {@code indexed} entries. Most queries never need it. */
    private final Map<ExprKey, Entry> byValue = new HashMap<>();

    private int indexed;
    private int keys;

    SelectList(QueryLevel level) {
        this.level = level;
    }

    List<Entry> entries() {
        return entries;
    }

    List<Entry> columns() {
        return columns;
    }

    void bind(List<SqlQuery.Target> targets, Clause clause) {
        for (SqlQuery.Target target : targets) {
            SqlExpression expression = target.expression();
            List<BoundQuery.Output> outputs = level.in(
                    clause,
                    () -> ConstructorBinder.isStar(expression)
                            ? new ConstructorBinder(level).expand(expression)
                            : List.of(output(target)));
            outputs.forEach(output -> add(output, expression.position()));
            if (!ConstructorBinder.isStar(expression)) {
                collate(columns.getLast(), expression);
            }
            ConstructorBinder.checkWidth(columns.size(), expression.position());
        }
    }

    private void collate(Entry column, SqlExpression written) {
        column.isCollatedC = level.statement().collations().isC(written, column.value);
        if (column.isCollatedC) {
            // A literal without a type gets no variable, and would lose its collation.
            column.replace(level.casts().typed(column.value));
        }
    }

    private BoundQuery.Output output(SqlQuery.Target target) {
        Expr value = level.bindItem(target.expression());
        level.checkCollation(target.expression());
        if (target.alias() != null) {
            return new BoundQuery.Output(target.alias(), value);
        }
        String name = level.statement().columnName(target.expression());
        if (ColumnNames.source(target.expression()) instanceof SqlExpression.ColumnReference source) {
            level.statement().record(() -> new TextReference.ImplicitName(source.position(), target.end(), name));
        }
        return new BoundQuery.Output(name, value);
    }

    void add(BoundQuery.Output output, int position) {
        var entry = new Entry(output.name(), output.value(), position);
        entries.add(entry);
        columns.add(entry);
    }

    /** Returns the result columns as they are at the moment. */
    List<BoundQuery.Output> outputs() {
        return columns.stream()
                .map(column -> new BoundQuery.Output(Objects.requireNonNull(column.name()), column.value()))
                .toList();
    }

    void typeLiterals() {
        columns.forEach(column -> column.replace(level.casts().typed(column.value())));
    }

    /**
     * Finds or adds the entry for an item of {@code ORDER BY}, {@code GROUP BY} or {@code DISTINCT ON}. A bare name can
     * be a result column, and an integer is the position of one.
     */
    Entry key(SqlExpression expression, Clause clause) {
        try {
            level.statement().count(1);
            Entry column = switch (expression) {
                case SqlExpression.ColumnReference(List<String> parts, int _)
                when parts.size() == 1 -> named(parts.getFirst(), clause);
                case SqlExpression.NumberLiteral _,
                        SqlExpression.StringLiteral _,
                        SqlExpression.NullLiteral _,
                        SqlExpression.BooleanLiteral _,
                        SqlExpression.BitLiteral _ -> numbered(expression, clause);
                default -> null;
            };
            if (column != null && clause == Clause.GROUP_BY) {
                checkGroupable(column.value());
                level.statement()
                        .record(() ->
                                new TextReference.GroupedResult(expression.position(), columns.indexOf(column) + 1));
            }
            Entry key = column == null ? key(level.bind(expression, clause), expression.position()) : asKey(column);
            level.note(expression, key.value());
            return key;
        } catch (SqlException e) {
            throw e.at(expression.position());
        }
    }

    Entry key(Expr value, int position) {
        for (; indexed < entries.size(); indexed++) {
            byValue.putIfAbsent(level.statement().key(entries.get(indexed).value()), entries.get(indexed));
        }
        Expr typed = level.casts().typed(value);
        Entry entry = byValue.get(level.statement().key(value));
        if (entry == null) {
            entry = new Entry(null, typed, position);
            entries.add(entry);
            ConstructorBinder.checkWidth(entries.size(), position);
        }
        return asKey(entry);
    }

    Entry asKey(Entry entry) {
        entry.replace(level.casts().typed(entry.value()));
        try {
            requireOrder(entry.value().type(), "an ordering or equality operator");
        } catch (SqlException e) {
            throw e.at(entry.position());
        }
        if (entry.keyNumber == 0) {
            entry.keyNumber = ++keys;
        }
        return entry;
    }

    /** Rejects a type whose values cannot be sorted or grouped. */
    static void requireOrder(DataType type, String operation) {
        if (!isOrdered(type)) {
            throw new SqlException(
                    SqlState.UNDEFINED_FUNCTION, "could not identify " + operation + " for type " + type);
        }
    }

    private static boolean isOrdered(DataType type) {
        if (type.isArray()) {
            return isOrdered(type.element());
        }
        if (type.isRow()) {
            // The fields of an anonymous row are checked when two rows are compared.
            return type.isSame(Types.RECORD) || type.fields().stream().allMatch(field -> isOrdered(field.type()));
        }
        return type != Types.VOID && CastBuilder.requireSupported(type).codec().isOrdered();
    }

    private @Nullable Entry named(String name, Clause clause) {
        if (clause == Clause.GROUP_BY && new ColumnResolver(level).isLocalColumn(name)) {
            return null;
        }
        Entry found = null;
        for (Entry column : columns) {
            if (!name.equals(column.name())) {
                continue;
            }
            if (found == null) {
                found = column;
            } else if (!level.statement()
                    .key(found.value())
                    .equals(level.statement().key(column.value()))) {
                throw new SqlException(SqlState.AMBIGUOUS_COLUMN, clause + " \"" + name + "\" is ambiguous");
            }
        }
        return found;
    }

    private Entry numbered(SqlExpression literal, Clause clause) {
        if (!(level.bind(literal) instanceof Expr.Constant(DataType _, int _, Integer number))) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "non-integer constant in " + clause);
        }
        if (number < 1 || number > columns.size()) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE, clause + " position " + number + " is not in select list");
        }
        return columns.get(number - 1);
    }

    private void checkGroupable(Expr value) {
        if (ExprSearch.anywhere(
                value, part -> level.statement().aggregateLevels().get(part) == level)) {
            Clause.GROUP_BY.checkAggregate();
        }
        if (level.windows().occursIn(value)) {
            Clause.GROUP_BY.checkWindowCall();
        }
    }
}
