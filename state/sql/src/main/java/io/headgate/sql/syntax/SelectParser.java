package io.headgate.sql.syntax;

import io.headgate.sql.syntax.SqlToken.Kind;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.ParsedStatement;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SchemaStatement.NewTable;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.SqlQuery.Branch;
import io.headgate.sql.syntax.tree.SqlQuery.GroupingElement;
import io.headgate.sql.syntax.tree.SqlQuery.SetOperator;
import io.headgate.sql.syntax.tree.SqlQuery.Tail;
import io.headgate.sql.syntax.tree.SqlQuery.Target;
import io.headgate.sql.syntax.tree.SqlQuery.With;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses one query with its set operations. Each subquery has a parser of its own. */
final class SelectParser {
    private static final Set<String> FIRST_WORDS =
            KeywordCategory.words("select values table with insert update delete merge");
    static final Set<String> AFTER_TARGETS = KeywordCategory.words("""
            into from where group having window union intersect except order limit offset fetch for on returning
            with""");

    private final TokenCursor in;

    /** True only until the first {@code SELECT} of a top-level statement is parsed. */
    private boolean intoAllowed;

    private @Nullable NewTable into;

    private SelectParser(TokenCursor in) {
        this.in = in;
    }

    static boolean atStatement(TokenCursor in) {
        return in.at("(") || FIRST_WORDS.contains(in.word());
    }

    /** Parses a query that reads or writes, or {@code SELECT INTO}. */
    static ParsedStatement statement(TokenCursor in) {
        var parser = new SelectParser(in);
        parser.intoAllowed = true;
        SqlQuery query = parser.readOrWrite();
        return parser.into == null ? query : new SchemaStatement.CreateTableAs(parser.into, List.of(), query, true);
    }

    /** Parses a query that reads or writes. */
    static SqlQuery query(TokenCursor in) {
        return new SelectParser(in).readOrWrite();
    }

    /** Parses a query that reads. */
    static SqlQuery select(TokenCursor in) {
        var parser = new SelectParser(in);
        return parser.read(parser.with());
    }

    static SqlQuery subquery(TokenCursor in) {
        return in.parenthesized(SelectParser::select);
    }

    static Target target(TokenCursor in) {
        int position = in.position();
        if (in.accept("*")) {
            return new Target(new SqlExpression.Star(List.of(), position), null, in.consumedEnd());
        }
        SqlExpression expression = ExpressionParser.target(in);
        int end = in.consumedEnd();
        boolean labeled = in.accept("as")
                || in.at(Kind.QUOTED_IDENTIFIER)
                || (in.at(Kind.WORD) && KeywordCategory.isBareLabel(in.word()));
        return new Target(expression, labeled ? in.label() : null, end);
    }

    private SqlQuery readOrWrite() {
        With with = with();
        return switch (in.word()) {
            case "insert" -> ModificationParser.insert(in, with);
            case "update" -> ModificationParser.update(in, with);
            case "delete" -> ModificationParser.delete(in, with);
            case "merge" -> ModificationParser.merge(in, with);
            default -> read(with);
        };
    }

    private @Nullable With with() {
        if (!in.accept("with")) {
            return null;
        }
        boolean recursive =
                in.at("recursive") && !in.peek(1).is("as") && !in.peek(1).is("(") && in.accept("recursive");
        return new With(recursive, in.list(SelectParser::commonTable));
    }

    private static SqlQuery.CommonTable commonTable(TokenCursor in) {
        int position = in.position();
        String name = in.name();
        List<String> columns = in.optionalNames();
        in.expect("as");
        Boolean materialized = null;
        if (!in.at("(")) {
            materialized = !in.accept("not");
            in.expect("materialized");
        }
        SqlQuery query = in.parenthesized(SelectParser::query);
        SqlQuery.Search search = in.accept("search") ? search(in) : null;
        SqlQuery.Cycle cycle = in.accept("cycle") ? cycle(in) : null;
        return new SqlQuery.CommonTable(name, columns, materialized, query, search, cycle, position);
    }

    private static SqlQuery.Search search(TokenCursor in) {
        boolean breadthFirst = in.either("breadth", "depth");
        in.expect("first", "by");
        List<String> columns = in.list(TokenCursor::name);
        in.expect("set");
        return new SqlQuery.Search(breadthFirst, columns, in.name());
    }

    private static SqlQuery.Cycle cycle(TokenCursor in) {
        List<String> columns = in.list(TokenCursor::name);
        in.expect("set");
        String mark = in.name();
        SqlExpression marked = new SqlExpression.BooleanLiteral(true, in.position());
        SqlExpression unmarked = new SqlExpression.BooleanLiteral(false, in.position());
        if (in.accept("to")) {
            marked = constant(in);
            in.expect("default");
            unmarked = constant(in);
        }
        in.expect("using");
        return new SqlQuery.Cycle(columns, mark, marked, unmarked, in.name());
    }

    private static SqlExpression constant(TokenCursor in) {
        SqlExpression operand = OperandParser.operand(in);
        return switch (operand instanceof SqlExpression.Cast typed ? typed.operand() : operand) {
            case SqlExpression.NumberLiteral _,
                    SqlExpression.StringLiteral _,
                    SqlExpression.BitLiteral _,
                    SqlExpression.BooleanLiteral _,
                    SqlExpression.NullLiteral _ -> operand;
            default -> throw TokenCursor.error("the mark of a cycle must be a constant", operand.position());
        };
    }

    private SqlQuery read(@Nullable With with) {
        int mark = in.enter();
        SqlQuery first = intersection();
        var branches = new ArrayList<Branch>();
        while (in.at("union") || in.at("except")) {
            branches.add(new Branch(
                    in.expectOneOf(SetOperator.values()), in.acceptEither("all", "distinct"), intersection()));
        }
        SqlQuery query = QueryTailParser.attach(in, with, combine(first, branches));
        in.leave(mark);
        return query;
    }

    private SqlQuery intersection() {
        SqlQuery first = operand();
        var branches = new ArrayList<Branch>();
        while (in.accept("intersect")) {
            branches.add(new Branch(SetOperator.INTERSECT, in.acceptEither("all", "distinct"), operand()));
        }
        return combine(first, branches);
    }

    private static SqlQuery combine(SqlQuery first, List<Branch> branches) {
        return branches.isEmpty() ? first : new SqlQuery.SetOperation(null, first, List.copyOf(branches), Tail.NONE);
    }

    private SqlQuery operand() {
        SqlQuery operand;
        int position = in.position();
        if (in.at("(")) {
            operand = in.parenthesized(_ -> read(with()));
        } else if (in.accept("values")) {
            operand = new SqlQuery.Values(
                    null, in.list(_ -> in.parenthesizedList(ExpressionParser::expression)), Tail.NONE);
        } else if (in.accept("table")) {
            var star = new Target(new SqlExpression.Star(List.of(), position), null, in.consumedEnd());
            operand = new SqlQuery.Select(
                    null,
                    false,
                    List.of(),
                    List.of(star),
                    List.of(new FromItem.Table(in.relation(), null)),
                    null,
                    List.of(),
                    false,
                    null,
                    List.of(),
                    Tail.NONE);
        } else {
            operand = simpleSelect();
        }
        intoAllowed = false;
        return operand;
    }

    private SqlQuery simpleSelect() {
        in.expect("select");
        boolean distinct = in.acceptEither("distinct", "all");
        List<SqlExpression> distinctOn =
                distinct && in.accept("on") ? in.parenthesizedList(ExpressionParser::expression) : List.of();
        boolean noTargets = !distinct && (in.atStatementEnd() || in.at(")") || AFTER_TARGETS.contains(in.word()));
        List<Target> targets = noTargets ? List.of() : in.list(SelectParser::target);
        if (in.accept("into")) {
            into = intoTable();
        }
        List<FromItem> from = in.accept("from") ? FromParser.items(in) : List.of();
        SqlExpression where = ExpressionParser.after(in, "where");
        List<GroupingElement> groupBy = List.of();
        boolean groupByDistinct = false;
        if (in.accept("group")) {
            in.expect("by");
            groupByDistinct = in.acceptEither("distinct", "all");
            groupBy = in.list(SelectParser::groupingElement);
        }
        SqlExpression having = ExpressionParser.after(in, "having");
        List<SqlQuery.NamedWindow> windows = in.accept("window") ? in.list(SelectParser::namedWindow) : List.of();
        return new SqlQuery.Select(
                null, distinct, distinctOn, targets, from, where, groupBy, groupByDistinct, having, windows, Tail.NONE);
    }

    private NewTable intoTable() {
        if (!intoAllowed) {
            throw in.error("SELECT ... INTO is not allowed here");
        }
        boolean nameFollows = in.peek(1).kind() != Kind.QUOTED_IDENTIFIER
                && (in.peek(1).kind() != Kind.WORD
                        || AFTER_TARGETS.contains(in.peek(1).text()));
        var persistence = nameFollows ? SchemaStatement.Persistence.PERMANENT : TableParser.persistence(in);
        in.accept("table");
        return new NewTable(in.qualifiedName(), persistence, false, List.of(), SchemaStatement.OnCommit.UNSPECIFIED);
    }

    private static GroupingElement groupingElement(TokenCursor in) {
        if (in.accept("(", ")")) {
            return new GroupingElement.Empty();
        }
        if (in.at("rollup", "(") || in.at("cube", "(")) {
            boolean rollup = in.either("rollup", "cube");
            List<SqlExpression> keys = in.parenthesizedList(ExpressionParser::expression);
            return rollup ? new GroupingElement.Rollup(keys) : new GroupingElement.Cube(keys);
        }
        return in.accept("grouping", "sets")
                ? new GroupingElement.Sets(in.parenthesizedList(SelectParser::groupingElement))
                : new GroupingElement.Key(ExpressionParser.expression(in));
    }

    private static SqlQuery.NamedWindow namedWindow(TokenCursor in) {
        String name = in.name();
        in.expect("as");
        return new SqlQuery.NamedWindow(name, WindowParser.specification(in));
    }
}
