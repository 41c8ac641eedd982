package io.headgate.sql.deparse;

import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prints an expression. As in PostgreSQL, implicit casts appear in the arguments of operators and functions, where
 * they select the overload, and are hidden elsewhere.
 */
public final class ExprPrinter {
    private static final int CASE_INDENT = 4;

    private final ValueContext context;
    private final boolean isPretty;
    private final QueryNotes notes;
    private final IndentedSql text;
    private final StringBuilder out;
    private final Map<PlanVariable, Expr> boundValues = new HashMap<>();
    private final boolean breaksLines;
    /** Prints an expression and returns true, if that is one of a query that this class does not know. */
    private final Predicate<Expr> queryPart;

    private ExprPrinter(ValueContext context, boolean isPretty, boolean breaksLines, QueryNotes notes) {
        this(context, isPretty, breaksLines, notes, new IndentedSql(), _ -> false);
    }

    /** Creates a printer that adds to the text of a query. */
    ExprPrinter(ValueContext context, boolean isPretty, QueryNotes notes, IndentedSql text, Predicate<Expr> queryPart) {
        this(context, isPretty, /* breaksLines= */ true, notes, text, queryPart);
    }

    private ExprPrinter(
            ValueContext context,
            boolean isPretty,
            boolean breaksLines,
            QueryNotes notes,
            IndentedSql text,
            Predicate<Expr> queryPart) {
        this.notes = notes;
        this.text = text;
        this.queryPart = queryPart;
        out = text.out;
        this.context = context;
        this.breaksLines = breaksLines;
        this.isPretty = isPretty;
    }

    /** Returns an expression on one line, with parentheses around each operation. */
    public static String print(Expr expression, ValueContext context) {
        return new ExprPrinter(context, /* isPretty= */ false, /* breaksLines= */ false, new QueryNotes())
                .text(expression);
    }

    /** Returns the text of {@code pg_get_expr}, which omits most parentheses if it is pretty. */
    public static String print(Expr expression, QueryNotes notes, ValueContext context, boolean isPretty) {
        return new ExprPrinter(context, isPretty, /* breaksLines= */ true, notes).text(expression);
    }

    /** Returns whether an expression can be the key of an index without parentheses. */
    public static boolean looksLikeCall(Expr expression) {
        return switch (expression) {
            case Expr.Call call -> call.notation() == Expr.Notation.FUNCTION;
            case Expr.Let let -> let.variable().name().equals("nullif");
            default -> expression instanceof Expr.Coalesce || expression instanceof Expr.Extremum;
        };
    }

    private String text(Expr expression) {
        write(expression, false);
        return out.toString();
    }

    void write(Expr expression, boolean showsImplicit) {
        if (queryPart.test(expression)) {
            return;
        }
        switch (expression) {
            case Expr postfixed
            when notes.postfixes.containsKey(postfixed) -> {
                open();
                operand(Exprs.operands(postfixed).getFirst(), postfixed, true, showsImplicit);
                out.append(' ').append(notes.postfixes.get(postfixed));
                close();
            }
            case PlanVariable variable -> variable(variable, showsImplicit);
            case Expr.Constant constant -> out.append(ExprLiterals.typed(constant, context));
            case Expr.Parameter parameter -> out.append('$').append(parameter.index() + 1);
            case Expr.Call call -> call(call, showsImplicit);
            case Expr.Cast cast ->
                cast(cast, cast.operand(), showsImplicit || cast.notation() != Expr.Notation.IMPLICIT_CAST);
            case Expr.ArrayMap map ->
                cast(map, map.array(), showsImplicit || notation(map.body()) == Expr.Notation.EXPLICIT_CAST);
            case Expr.Condition condition -> condition(condition);
            case Expr.Case searched -> caseExpression(searched, null);
            case Expr.Let let -> let(let, showsImplicit);
            case Expr.Coalesce coalesce -> list("COALESCE(", coalesce.operands(), ")");
            case Expr.Extremum extremum ->
                list(extremum.isGreatest() ? "GREATEST(" : "LEAST(", extremum.operands(), ")");
            case Expr.ArrayOf array ->
                list("ARRAY[", array.elements(), array.elements().isEmpty() ? "]::" + typeName(array) : "]");
            case Expr.RowOf row ->
                list("ROW(", row.fields(), row.type().isSame(Types.RECORD) ? ")" : ")::" + typeName(row));
            case Expr.FieldOf field ->
                list(
                        "(",
                        List.of(field.row()),
                        ")."
                                + Identifiers.quote(field.row()
                                        .type()
                                        .fields()
                                        .get(field.index())
                                        .name()));
            case Expr.Subscripted subscripted -> subscripts(subscripted, showsImplicit);
            case Expr.Subquery _ -> out.append("(SubPlan)");
        }
    }

    private void variable(PlanVariable variable, boolean showsImplicit) {
        Expr value = boundValues.get(variable);
        if (value == null) {
            out.append(Identifiers.quote(variable.name()));
        } else {
            write(value, showsImplicit);
        }
    }

    private void call(Expr.Call call, boolean showsImplicit) {
        List<Expr> arguments = call.arguments();
        switch (call.notation()) {
            case OPERATOR -> {
                open();
                if (arguments.size() == 2) {
                    operand(arguments.getFirst(), call, true, true);
                    out.append(' ');
                }
                out.append(call.operator()).append(' ');
                operand(arguments.getLast(), call, false, true);
                close();
            }
            case EXPLICIT_CAST -> cast(call, arguments.getFirst(), true);
            case IMPLICIT_CAST -> cast(call, arguments.getFirst(), showsImplicit);
            case FUNCTION -> function(call);
        }
    }

    private void function(Expr.Call call) {
        if (isKeyword(call)) {
            out.append(call.operator());
            return;
        }
        List<QueryNotes.Argument> written = notes.arguments.get(call);
        List<Expr> arguments = written == null
                ? call.arguments()
                : written.stream().map(QueryNotes.Argument::value).toList();
        String template = StandardCallSyntax.template(call.withArguments(arguments));
        if (template != null) {
            fill(template, call);
            return;
        }
        DataType variadic = call.function().variadic();
        boolean passesArray = call.types().isVariadicArray()
                || (variadic != null
                        && variadic != Types.ANY
                        && arguments.size() == call.arguments().size());
        out.append(Identifiers.quote(call.function().name())).append('(');
        for (int i = 0; i < arguments.size(); i++) {
            out.append(i == 0 ? "" : ", ").append(passesArray && i == arguments.size() - 1 ? "VARIADIC " : "");
            String name = written == null ? null : written.get(i).name();
            out.append(name == null ? "" : Identifiers.quote(name) + " => ");
            write(arguments.get(i), true);
        }
        out.append(')');
    }

    /** Returns whether a call was written as a keyword such as {@code CURRENT_DATE}. */
    private static boolean isKeyword(Expr expression) {
        return expression instanceof Expr.Call call
                && call.notation() == Expr.Notation.FUNCTION
                && !call.operator().isEmpty()
                && !call.operator().equals(SchemaCatalog.SYSTEM);
    }

    private void fill(String template, Expr.Call call) {
        for (int i = 0; i < template.length(); i++) {
            char c = template.charAt(i);
            if (c == '#') {
                operand(call.arguments().get(template.charAt(++i) - '0'), call, true, false);
            } else if (c == '$') {
                write(call.arguments().get(template.charAt(++i) - '0'), false);
            } else {
                out.append(c);
            }
        }
    }

    private void cast(Expr cast, Expr source, boolean isShown) {
        boolean setsModifier = cast instanceof Expr.Cast plain && plain.method() == Expr.Cast.Method.MODIFIER;
        if (setsModifier && notation(cast) == Expr.Notation.FUNCTION) {
            // The precision in CURRENT_TIMESTAMP(3).
            write(source, false);
            out.append('(').append(cast.modifier()).append(')');
            return;
        }
        // A conversion and the modifier that follows it are one cast in SQL.
        Expr operand = setsModifier && notation(source) == notation(cast) && source.modifier() < 0
                ? converted(source)
                : source;
        if (!isShown) {
            operand(operand, cast, true, false);
            return;
        }
        if (operand instanceof Expr.Constant constant
                && constant.type().isSame(cast.type())
                && constant.modifier() < 0) {
            out.append(ExprLiterals.untyped(constant, context));
        } else {
            open();
            operand(operand, cast, true, false);
            close();
        }
        out.append("::").append(typeName(cast));
    }

    private static Expr converted(Expr cast) {
        return cast instanceof Expr.Call call ? call.arguments().getFirst() : ((Expr.Cast) cast).operand();
    }

    private static Expr.Notation notation(Expr expression) {
        return switch (expression) {
            case Expr.Call call -> call.notation();
            case Expr.Cast cast -> cast.notation();
            default -> Expr.Notation.FUNCTION;
        };
    }

    private void condition(Expr.Condition condition) {
        open();
        switch (condition) {
            case Expr.And and -> infix(and.operands(), " AND ", and, false);
            case Expr.Or or -> infix(or.operands(), " OR ", or, false);
            case Expr.Not not -> {
                out.append("NOT ");
                operand(not.operand(), not, true, false);
            }
            case Expr.IsNull test -> {
                operand(test.operand(), test, true, true);
                if (test.operand().type().isRow() && !test.testsFields()) {
                    out.append(test.isNegated() ? " IS DISTINCT FROM NULL" : " IS NOT DISTINCT FROM NULL");
                } else {
                    out.append(test.isNegated() ? " IS NOT NULL" : " IS NULL");
                }
            }
            case Expr.IsBoolean test -> {
                operand(test.operand(), test, true, false);
                out.append(test.isNegated() ? " IS NOT " : " IS ").append(test.value() ? "TRUE" : "FALSE");
            }
            case Expr.IsDistinct test -> infix(test.equality().arguments(), " IS DISTINCT FROM ", test, true);
            case Expr.ArrayTest test -> {
                Expr.Call comparison = test.comparison();
                infix(
                        comparison.arguments(),
                        " " + comparison.operator() + (test.isAll() ? " ALL (" : " ANY ("),
                        test,
                        true);
                Expr array = comparison.arguments().getLast();
                if (array instanceof Expr.Subquery subquery && subquery.kind() == Expr.Subquery.Kind.SCALAR) {
                    // Without the cast, this would compare with the rows of the subquery.
                    out.append("::").append(typeName(array));
                }
                out.append(')');
            }
            case Expr.RowComparison rows -> {
                // PostgreSQL keeps these parentheses in the pretty style too.
                list(
                        isPretty ? "(ROW(" : "ROW(",
                        rows.fields().stream()
                                .map(field -> field.arguments().getFirst())
                                .toList(),
                        ") " + rows.operator().symbol());
                list(
                        " ROW(",
                        rows.fields().stream()
                                .map(field -> field.arguments().getLast())
                                .toList(),
                        isPretty ? "))" : ")");
            }
        }
        close();
    }

    private void let(Expr.Let let, boolean showsImplicit) {
        boundValues.put(let.variable(), let.value());
        String form = let.variable().name();
        if (form.equals("nullif")
                && let.body() instanceof Expr.Case body
                && body.branches().getFirst().condition() instanceof Expr.Call equality) {
            list("NULLIF(", equality.arguments(), ")");
        } else if (form.equals("case") && let.body() instanceof Expr.Case body) {
            caseExpression(body, let.value());
        } else {
            write(let.body(), showsImplicit);
        }
    }

    private void caseExpression(Expr.Case expression, @Nullable Expr subject) {
        newLine("CASE");
        text.indent += CASE_INDENT;
        if (subject != null) {
            list(" ", List.of(subject), "");
        }
        for (Expr.When branch : expression.branches()) {
            newLine("WHEN ");
            write(
                    subject != null && branch.condition() instanceof Expr.Call equality
                            ? equality.arguments().getLast()
                            : branch.condition(),
                    false);
            list(" THEN ", List.of(branch.result()), "");
        }
        newLine("ELSE ");
        write(expression.otherwise(), true);
        text.indent -= CASE_INDENT;
        newLine("END");
    }

    private void newLine(String keyword) {
        if (!breaksLines) {
            out.append(keyword.equals("CASE") ? "" : " ").append(keyword);
            return;
        }
        text.line(keyword);
    }

    private void subscripts(Expr.Subscripted expression, boolean showsImplicit) {
        boolean isPlain =
                expression.container() instanceof PlanVariable || expression.container() instanceof Expr.FieldOf;
        out.append(isPlain ? "" : "(");
        write(expression.container(), showsImplicit);
        out.append(isPlain ? "" : ")");
        for (Expr.Subscript subscript : expression.subscripts()) {
            out.append('[');
            if (subscript.lower() != null) {
                write(subscript.lower(), false);
            }
            out.append(expression.isSlice() ? ":" : "");
            if (subscript.upper() != null) {
                write(subscript.upper(), false);
            }
            out.append(']');
        }
        if (expression.assigned() != null) {
            list(" := ", List.of(expression.assigned()), "");
        }
    }

    private void list(String prefix, List<Expr> items, String suffix) {
        out.append(prefix);
        for (int i = 0; i < items.size(); i++) {
            out.append(i == 0 ? "" : ", ");
            write(items.get(i), true);
        }
        out.append(suffix);
    }

    private void infix(List<Expr> operands, String separator, Expr parent, boolean showsImplicit) {
        for (int i = 0; i < operands.size(); i++) {
            out.append(i == 0 ? "" : separator);
            operand(operands.get(i), parent, i == 0, showsImplicit);
        }
    }

    private void operand(Expr operand, Expr parent, boolean isFirst, boolean showsImplicit) {
        context.checkCancelled();
        if (operand instanceof Expr.Let let && !(let.body() instanceof Expr.Case) && !notes.origins.containsKey(let)) {
            boundValues.put(let.variable(), let.value());
            operand(let.body(), parent, isFirst, showsImplicit);
            return;
        }
        Expr actual = operand instanceof PlanVariable variable ? boundValues.getOrDefault(variable, variable) : operand;
        boolean isCollated = actual instanceof Expr.Cast && notes.postfixes.containsKey(actual);
        boolean isWrapped = isPretty && (isCollated || !ExprParentheses.canOmit(actual, parent, isFirst));
        out.append(isWrapped ? "(" : "");
        write(actual, showsImplicit);
        out.append(isWrapped ? ")" : "");
        // A bound value is printed at each use, so nesting them multiplies the length.
        if (out.length() > SqlLimits.MAX_VALUE_LENGTH) {
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "the expression is too long to print");
        }
    }

    private void open() {
        out.append(isPretty ? "" : "(");
    }

    private void close() {
        out.append(isPretty ? "" : ")");
    }

    private String typeName(Expr expression) {
        return ExprLiterals.typeName(expression.type(), expression.modifier(), context);
    }
}
