package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The columns that {@code SEARCH} and {@code CYCLE} add to a recursive query: the order of the search, the mark of a
 * cycle, and the path to the row. The recursive term passes on those of the previous row, after its own columns.
 */
final class Traversal {
    private final QueryLevel level;
    private final SqlQuery.CommonTable table;
    private final List<String> columnNames;

    /** The values of the mark for a row that closes a cycle, and for any other. */
    private final List<Expr> marks;

    Traversal(QueryLevel level, SqlQuery.CommonTable table, List<DataType.Field> columns) {
        this.level = level;
        this.table = table;
        columnNames = columns.stream().map(DataType.Field::name).toList();
        SqlQuery.Cycle cycle = table.cycle();
        marks = cycle == null ? List.of() : marks(cycle);
        checkNames();
    }

    static boolean isRequested(SqlQuery.CommonTable table) {
        return table.search() != null || table.cycle() != null;
    }

    static void checkForm(SqlQuery.SetOperation union) {
        if (union.branches().size() > 1 || union.first() instanceof SqlQuery.SetOperation) {
            throw SqlException.unsupported("SEARCH or CYCLE with a set operation on the left side of the UNION");
        }
        if (union.branches().getLast().query() instanceof SqlQuery.SetOperation) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "with a SEARCH or CYCLE clause, the right side of the UNION must be a SELECT");
        }
    }

    /** Adds the columns to the non-recursive term. */
    BoundQuery extendInitial(BoundQuery initial) {
        List<Expr> row = Exprs.map(initial.values(), value -> {
            Expr typed = level.casts().typed(value);
            if (value.type() == Types.UNKNOWN) {
                level.statement().note(notes -> notes.origins.put(value, new QueryNotes.Typed(typed)));
            }
            return typed;
        });
        var values = new ArrayList<>(row);
        SqlQuery.Search search = table.search();
        if (search != null) {
            values.add(
                    search.breadthFirst()
                            ? breadth(new Expr.Constant(Types.INT8, 0L), search, row)
                            : path(search.columns(), row));
        }
        if (table.cycle() != null) {
            Collections.addAll(values, marks.getLast(), path(table.cycle().columns(), row));
        }
        return BoundQuery.project(initial.plan(), allNames(), values);
    }

    /** Binds the recursive term, with the columns added. */
    BoundQuery step(SqlQuery term, List<DataType.Field> types, SetOperationBinder operations) {
        SqlQuery.Select extended = passingOn(term);
        BoundQuery step = operations.operand(extended, /* barsRecursion= */ false);
        level.statement()
                .note(notes -> notes.selectLists.put(
                        (SqlQuery.Select) term,
                        Objects.requireNonNull(notes.selectLists.get(extended)).subList(0, columnNames.size())));
        return extendStep(step, types);
    }

    /** Returns the recursive term with the added columns of the previous row at the end of its select list. */
    private SqlQuery.Select passingOn(SqlQuery term) {
        String alias = term instanceof SqlQuery.Select select && !isShadowed(select.with())
                ? select.from().stream()
                        .flatMap(this::selfReferences)
                        .findFirst()
                        .orElse(null)
                : null;
        if (alias == null || !(term instanceof SqlQuery.Select select)) {
            throw SqlException.unsupported("SEARCH or CYCLE without a recursive reference directly in the last SELECT");
        }
        var targets = new ArrayList<>(select.targets());
        addedNames()
                .forEach(name -> targets.add(
                        new SqlQuery.Target(new SqlExpression.ColumnReference(List.of(alias, name), 0), name, 0)));
        return new SqlQuery.Select(
                select.with(),
                select.distinct(),
                select.distinctOn(),
                targets,
                select.from(),
                select.where(),
                select.groupBy(),
                select.groupByDistinct(),
                select.having(),
                select.windows(),
                select.tail());
    }

    /** Computes the columns for the rows of the recursive term, and stops at a row that closes a cycle. */
    private BoundQuery extendStep(BoundQuery step, List<DataType.Field> types) {
        if (step.outputs().size() != types.size()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "each UNION query must have the same number of columns");
        }
        var values = new ArrayList<>(step.values().subList(0, columnNames.size()));
        var row = new ArrayList<Expr>();
        for (Expr value : values) {
            row.add(level.casts().toCommon(value, types.get(row.size()).type(), "UNION"));
        }
        Iterator<Expr> previous = step.values().listIterator(columnNames.size());
        SqlQuery.Search search = table.search();
        if (search != null) {
            Expr order = previous.next();
            if (search.breadthFirst()) {
                Expr depth = IndirectionBinder.fieldsOf(order).getFirst();
                values.add(breadth(infix("+", depth, new Expr.Constant(Types.INT8, 1L)), search, row));
            } else {
                values.add(infix("||", order, path(search.columns(), row)));
            }
        }
        Expr continues = Expr.Constant.TRUE;
        SqlQuery.Cycle cycle = table.cycle();
        if (cycle != null) {
            continues = infix("<>", previous.next(), marks.getFirst());
            Expr path = previous.next();
            Expr isCycle =
                    level.statement().operators().arrayTest("=", key(cycle.columns(), row), path, /* isAll= */ false);
            values.add(new Expr.Case(
                    List.of(new Expr.When(isCycle, marks.getFirst())),
                    marks.getLast(),
                    marks.getLast().type(),
                    CastBuilder.commonModifier(marks)));
            values.add(infix("||", path, path(cycle.columns(), row)));
        }
        return BoundQuery.project(PlanSteps.filter(step.plan(), continues), allNames(), values);
    }

    private List<Expr> marks(SqlQuery.Cycle cycle) {
        List<Expr> unified =
                level.casts().unify(List.of(level.bind(cycle.marked()), level.bind(cycle.unmarked())), "CYCLE");
        SelectList.requireOrder(unified.getFirst().type(), "an equality operator");
        level.note(cycle.marked(), unified.getFirst());
        level.note(cycle.unmarked(), unified.getLast());
        return unified;
    }

    private Expr infix(String operator, Expr left, Expr right) {
        return level.statement().operators().infix(operator, left, right);
    }

    private Expr breadth(Expr depth, SqlQuery.Search search, List<Expr> row) {
        var fields = new ArrayList<>(List.of(new DataType.Field("*DEPTH*", Types.INT8)));
        var values = new ArrayList<>(List.of(depth));
        Expr.RowOf key = key(search.columns(), row);
        fields.addAll(key.type().fields());
        values.addAll(key.fields());
        return new Expr.RowOf(values, DataType.record(fields));
    }

    private Expr path(List<String> columns, List<Expr> row) {
        Expr key = key(columns, row);
        return new Expr.ArrayOf(List.of(key), key.type().array(), ValueCodec.NO_MODIFIER);
    }

    private Expr.RowOf key(List<String> columns, List<Expr> row) {
        List<Expr> values =
                columns.stream().map(name -> row.get(columnNames.indexOf(name))).toList();
        return new Expr.RowOf(
                values,
                DataType.record(IntStream.range(0, values.size())
                        .mapToObj(i -> new DataType.Field(
                                columns.get(i),
                                values.get(i).type(),
                                values.get(i).modifier()))
                        .toList()));
    }

    private boolean isShadowed(SqlQuery.@Nullable With with) {
        return with != null
                && with.tables().stream().anyMatch(other -> other.name().equals(table.name()));
    }

    private Stream<String> selfReferences(FromItem item) {
        return switch (item) {
            case FromItem.Table(QualifiedName name, FromItem.Alias alias)
            when name.toString().equals(table.name()) -> Stream.of(alias == null ? table.name() : alias.name());
            case FromItem.Join join -> Stream.of(join.left(), join.right()).flatMap(this::selfReferences);
            default -> Stream.empty();
        };
    }

    private List<String> addedNames() {
        var names = new ArrayList<String>();
        if (table.search() != null) {
            names.add(table.search().sequence());
        }
        if (table.cycle() != null) {
            Collections.addAll(names, table.cycle().mark(), table.cycle().path());
        }
        return names;
    }

    private List<String> allNames() {
        return Stream.concat(columnNames.stream(), addedNames().stream()).toList();
    }

    private void checkNames() {
        checkColumns(
                "search", table.search() == null ? List.of() : table.search().columns());
        checkColumns("cycle", table.cycle() == null ? List.of() : table.cycle().columns());
        var used = new HashSet<>(columnNames);
        for (String name : addedNames()) {
            if (!used.add(name)) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR, "column name \"" + name + "\" is already used in WITH query");
            }
        }
    }

    private void checkColumns(String clause, List<String> names) {
        var seen = new HashSet<String>();
        for (String name : names) {
            if (!columnNames.contains(name)) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR, clause + " column \"" + name + "\" not in WITH query column list");
            }
            if (!seen.add(name)) {
                throw new SqlException(
                        SqlState.DUPLICATE_COLUMN, clause + " column \"" + name + "\" specified more than once");
            }
        }
    }
}
