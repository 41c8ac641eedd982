package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@code WITH} clause of one query level.
 *
 * <p>Under {@code RECURSIVE} a query can refer to any other, so each is bound when it is first needed. Whether one is
 * recursive shows when its last branch is bound.
 */
final class WithClause {
    private enum Stage {
        UNBOUND,
        NOT_A_UNION,
        INITIAL_TERM,
        RECURSIVE_TERM,
        BOUND
    }

    /** One query of the clause. */
    private static final class Member {
        final SqlQuery.CommonTable definition;
        final PlanVariable handle;
        Stage stage = Stage.UNBOUND;

        /** Known from the recursive term on. */
        List<DataType.Field> columns = List.of();

        /** The recursion barriers that enclose the whole query, and so do not count. */
        int outerBarriers;

        /** The columns without those of {@code SEARCH} and {@code CYCLE}. */
        int ownColumns;

        /** The levels that the query adds to the plan wherever it is read. */
        int height;

        @Nullable
        PlanVariable workingTable;

        Member(SqlQuery.CommonTable definition) {
            this.definition = definition;
            handle = new PlanVariable(definition.name(), Types.VOID, ValueCodec.NO_MODIFIER);
        }
    }

    private final QueryLevel level;
    private final Map<String, Member> visible = new HashMap<>();
    private final List<LogicalPlan.CommonTable> bound = new ArrayList<>();

    /** The queries that are being bound; each has referred to the next. */
    private final List<Member> inProgress = new ArrayList<>();

    private boolean isRecursive;

    WithClause(QueryLevel level) {
        this.level = level;
    }

    boolean isEmpty() {
        return visible.isEmpty();
    }

    void declare(SqlQuery.@Nullable With with) {
        if (with == null) {
            return;
        }
        isRecursive = with.recursive();
        var members = new LinkedHashMap<String, Member>();
        for (SqlQuery.CommonTable table : with.tables()) {
            level.statement().countCommonTable();
            level.statement().note(notes -> notes.commonTableNames.add(table.name()));
            if (members.put(table.name(), new Member(table)) != null) {
                throw new SqlException(
                                SqlState.DUPLICATE_ALIAS,
                                "WITH query name \"" + table.name() + "\" specified more than once")
                        .at(table.position());
            }
        }
        if (isRecursive) {
            visible.putAll(members);
        }
        members.forEach((name, member) -> {
            if (member.stage == Stage.UNBOUND) {
                member.height = level.statement().height(() -> bind(member));
            }
            visible.put(name, member);
        });
    }

    /** Makes the tables available to the query that the clause belongs to. */
    BoundQuery around(BoundQuery query) {
        return bound.isEmpty() ? query : new BoundQuery(new LogicalPlan.With(bound, query.plan()), query.outputs());
    }

    /** Returns the rows of the common table that a name refers to from a level, or null if there is none. */
    static @Nullable BoundQuery scan(QualifiedName name, QueryLevel from) {
        for (QueryLevel each = from; each != null; each = each.parent()) {
            Member member = each.withClause().visible.get(name.name());
            if (member != null) {
                try {
                    return each.withClause().scan(member, from);
                } catch (SqlException e) {
                    throw e.at(name.position());
                }
            }
        }
        return null;
    }

    private BoundQuery scan(Member member, QueryLevel from) {
        if (member.stage == Stage.UNBOUND) {
            member.height = level.statement().height(() -> bind(member));
        }
        level.statement().reach(member.height + 1);
        PlanVariable handle = member.stage == Stage.BOUND ? member.handle : selfReference(member, from);
        if (!QueryBinder.returnsRows(member.definition.query())) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "WITH query \"" + member.handle + "\" does not have a RETURNING clause");
        }
        List<PlanVariable> outputs = member.columns.stream()
                .map(column -> new PlanVariable(column.name(), column.type(), column.modifier(), column.isCollatedC()))
                .toList();
        if (member.stage == Stage.RECURSIVE_TERM) {
            level.statement().hiddenColumns().addAll(outputs.subList(member.ownColumns, outputs.size()));
        }
        return BoundQuery.of(
                new LogicalPlan.CommonTableScan(handle, outputs),
                outputs.stream().map(PlanVariable::name).toList(),
                outputs);
    }

    private PlanVariable selfReference(Member member, QueryLevel from) {
        if (inProgress.getLast() != member) {
            throw SqlException.unsupported("mutual recursion between WITH items");
        }
        List<String> barriers = level.statement().recursionBarriers();
        if (member.stage == Stage.NOT_A_UNION) {
            throw invalidRecursion(member, "must have the form non-recursive-term UNION [ALL] recursive-term");
        }
        if (member.stage == Stage.INITIAL_TERM) {
            throw invalidRecursion(member, "must not refer to itself within its non-recursive term");
        }
        if (barriers.size() > member.outerBarriers) {
            throw invalidRecursion(member, "must not refer to itself within " + barriers.getLast());
        }
        if (member.workingTable != null) {
            throw invalidRecursion(member, "must not refer to itself more than once");
        }
        from.aggregation().markRecursive();
        member.workingTable = new PlanVariable(member.handle.name(), Types.VOID, ValueCodec.NO_MODIFIER);
        return member.workingTable;
    }

    private void bind(Member member) {
        SqlQuery.CommonTable definition = member.definition;
        inProgress.add(member);
        member.stage = Stage.NOT_A_UNION;
        member.outerBarriers = level.statement().recursionBarriers().size();
        try {
            if (definition.query() instanceof SqlQuery.Merge) {
                throw SqlException.unsupported("MERGE in a WITH query");
            }
            if (QueryBinder.writes(definition.query()) && level.depth() > 0) {
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "WITH clause containing a data-modifying statement must be at the top level");
            }
            BoundQuery query = isRecursive
                            && definition.query() instanceof SqlQuery.SetOperation operation
                            && operation.branches().getLast().operator() == SqlQuery.SetOperator.UNION
                    ? level.statement().nested(() -> union(member, operation))
                    : QueryBinder.typed(definition.query(), level.child());
            if (Traversal.isRequested(definition) && member.workingTable == null) {
                throw new SqlException(SqlState.SYNTAX_ERROR, "WITH query is not recursive");
            }
            member.columns = columns(definition, query.fields());
            bound.add(new LogicalPlan.CommonTable(
                    member.handle, query.plan(), Boolean.TRUE.equals(definition.materialized())));
        } catch (SqlException e) {
            throw e.at(definition.position());
        }
        level.statement().note(notes -> notes.bindingOrder.put(definition, bound.size()));
        member.stage = Stage.BOUND;
        inProgress.removeLast();
    }

    private BoundQuery union(Member member, SqlQuery.SetOperation operation) {
        member.stage = Stage.INITIAL_TERM;
        QueryLevel inner = level.child();
        inner.withClause().declare(operation.with());
        var operations = new SetOperationBinder(inner);
        List<SqlQuery.Branch> branches = operation.branches();
        BoundQuery initial = operations.bind(operation.first(), branches.subList(0, branches.size() - 1));
        member.columns = columns(member.definition, initial.fields());
        member.ownColumns = member.columns.size();
        member.stage = Stage.RECURSIVE_TERM;
        SqlQuery.Branch last = branches.getLast();
        BoundQuery step;
        if (Traversal.isRequested(member.definition)) {
            Traversal.checkForm(operation);
            var traversal = new Traversal(inner, member.definition, member.columns);
            initial = traversal.extendInitial(initial);
            member.columns = initial.fields();
            step = traversal.step(last.query(), member.columns, operations);
        } else {
            step = operations.operand(last.query(), /* barsRecursion= */ false);
        }
        PlanVariable workingTable = member.workingTable;
        if (workingTable == null) {
            member.stage = Stage.NOT_A_UNION;
            BoundQuery plain = operations.combine(initial, step, last, /* continuesUnion= */ false);
            return inner.withClause().around(QueryBinder.withTail(plain, operation.tail(), inner));
        }
        if (!operation.tail().equals(SqlQuery.Tail.NONE)) {
            throw SqlException.unsupported("ORDER BY, LIMIT, OFFSET or a locking clause in a recursive query");
        }
        SetOperationBinder.Unified terms = operations.unify(initial, step, last);
        checkTypes(member, terms.outputs());
        var plan = new LogicalPlan.RecursiveUnion(
                terms.left().plan(), terms.right().plan(), workingTable, last.all(), terms.outputs());
        return inner.withClause().around(BoundQuery.of(plan, initial.names(), terms.outputs()));
    }

    private static void checkTypes(Member member, List<PlanVariable> overall) {
        for (int i = 0; i < overall.size(); i++) {
            DataType.Field initial = member.columns.get(i);
            PlanVariable column = overall.get(i);
            if (!initial.type().isSame(column.type()) || initial.modifier() != column.modifier()) {
                throw new SqlException(
                                SqlState.DATATYPE_MISMATCH,
                                "recursive query \"%s\" column %d has type %s in non-recursive term but type %s overall"
                                        .formatted(
                                                member.handle,
                                                i + 1,
                                                initial.type().sqlName(initial.modifier()),
                                                column.type().sqlName(column.modifier())))
                        .withHint("Cast the column in the non-recursive term.");
            }
        }
    }

    private static List<DataType.Field> columns(SqlQuery.CommonTable definition, List<DataType.Field> fields) {
        List<String> names = definition.columns();
        if (names.size() > fields.size()) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE,
                    "WITH query \"%s\" has %d columns available but %d columns specified"
                            .formatted(definition.name(), fields.size(), names.size()));
        }
        var columns = new ArrayList<DataType.Field>();
        for (DataType.Field field : fields) {
            columns.add(new DataType.Field(
                    columns.size() < names.size() ? names.get(columns.size()) : field.name(),
                    field.type() == Types.UNKNOWN ? Types.TEXT : field.type(),
                    field.modifier(),
                    field.isCollatedC()));
        }
        return columns;
    }

    private static SqlException invalidRecursion(Member member, String rule) {
        return new SqlException(SqlState.INVALID_RECURSION, "recursive query \"" + member.handle + "\" " + rule);
    }
}
