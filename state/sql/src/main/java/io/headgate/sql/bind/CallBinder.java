package io.headgate.sql.bind;

import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.bind.typing.FunctionResolver;
import io.headgate.sql.bind.typing.Overload;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.SupportFunctions;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.WindowSpecification;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Binds calls of functions, including those that turn out to be casts or field selections. */
final class CallBinder {
    private final QueryLevel level;
    private final StatementState statement;
    private final FunctionResolver functions;

    CallBinder(QueryLevel level) {
        this.level = level;
        statement = level.statement();
        functions = statement.functions();
    }

    Expr bind(SqlExpression.FunctionCall call) {
        int setReturningCalls = level.setReturningCalls();
        var arguments = new ArrayList<Expr>();
        var names = new ArrayList<String>();
        if (call.arguments().size() + (call.withinGroup() ? call.orderBy().size() : 0) > SqlLimits.MAX_ARGUMENTS) {
            throw new SqlException(
                    SqlState.TOO_MANY_ARGUMENTS,
                    "cannot pass more than " + SqlLimits.MAX_ARGUMENTS + " arguments to a function");
        }
        for (SqlExpression argument : call.arguments()) {
            arguments.add(level.bind(unnamed(argument, names)));
        }
        if (call.withinGroup()) {
            call.orderBy().forEach(item -> arguments.add(level.bind(item.expression())));
        }
        Expr bound = resolve(call, arguments, names, setReturningCalls);
        if (bound == null
                && arguments.size() == 1
                && names.isEmpty()
                && call.name().schema() == null
                && clauseOf(call) == null) {
            bound = IndirectionBinder.field(arguments.getFirst(), call.name().name(), level.statement());
        }
        if (bound == null && SupportFunctions.NAMES.containsValue(call.name().name())) {
            throw SqlException.unsupported("function " + call.name());
        }
        if (bound == null) {
            throw new SqlException(
                            SqlState.UNDEFINED_FUNCTION, "function " + describe(call, arguments) + " does not exist")
                    .withHint("Check the function's name, or cast its arguments.");
        }
        return bound;
    }

    /** Binds {@code (value).name}, which is a field, or else the call {@code name(value)}. */
    Optional<Expr> attribute(Expr value, String name, int position) {
        Expr field = IndirectionBinder.field(value, name, level.statement());
        if (field != null) {
            return Optional.of(field);
        }
        SqlExpression.FunctionCall call = SqlExpression.FunctionCall.of(QualifiedName.of(name, position), List.of());
        return Optional.ofNullable(resolve(call, List.of(value), List.of(), level.setReturningCalls()));
    }

    private static SqlExpression unnamed(SqlExpression argument, List<String> names) {
        if (argument instanceof SqlExpression.NamedArgument(String name, SqlExpression value, int position)) {
            if (names.contains(name)) {
                throw new SqlException(SqlState.SYNTAX_ERROR, "argument name \"" + name + "\" used more than once")
                        .at(position);
            }
            names.add(name);
            return value;
        }
        if (!names.isEmpty()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "positional argument cannot follow named argument")
                    .at(argument.position());
        }
        return argument;
    }

    /** Returns null if no function takes the arguments. */
    private @Nullable Expr resolve(
            SqlExpression.FunctionCall call, List<Expr> arguments, List<String> names, int setReturningCalls) {
        List<DataType> types = FunctionResolver.types(arguments);
        List<Overload> candidates = isBuiltIn(call.name())
                ? functions.candidates(call.name().name(), arguments.size(), names, call.variadic())
                : List.of();
        List<Overload> best = FunctionResolver.exact(candidates, types);
        if (best.isEmpty()) {
            DataType target = arguments.size() == 1 && names.isEmpty() ? castTarget(call, arguments.getFirst()) : null;
            if (target != null) {
                rejectClauses(call);
                return level.casts().explicit(arguments.getFirst(), target, ValueCodec.NO_MODIFIER);
            }
            best = functions.best(candidates, types);
        }
        if (best.size() > 1) {
            throw new SqlException(
                            SqlState.AMBIGUOUS_FUNCTION, "function " + describe(call, arguments) + " is not unique")
                    .withHint("Cast the arguments to choose one.");
        }
        return best.isEmpty() ? null : apply(call, best.getFirst(), arguments, setReturningCalls);
    }

    private boolean isBuiltIn(QualifiedName name) {
        return CatalogNames.isInSystemSchema(name, statement.catalog())
                || ("information_schema".equals(name.schema()) && name.name().startsWith("_pg_"));
    }

    private @Nullable DataType castTarget(SqlExpression.FunctionCall call, Expr argument) {
        boolean isLiteral = argument.type() == Types.UNKNOWN && argument instanceof Expr.Constant;
        DataType target = statement
                .catalog()
                .type(call.name().schema(), call.name().name())
                .filter(type -> !type.isRow())
                .filter(type -> isLiteral || level.casts().rules().isFunctionStyleCast(argument.type(), type))
                .orElse(null);
        if (target != null) {
            statement.record(() -> new TextReference.Type(call.name().position(), target));
        }
        return target;
    }

    private Expr apply(
            SqlExpression.FunctionCall call, Overload overload, List<Expr> arguments, int setReturningCalls) {
        FunctionSignature function = overload.function();
        checkClauses(call, function, arguments.size());
        Expr.Call bound = functions.call(overload, arguments, defaults(function), call.variadic());
        if (function.kind() == FunctionSignature.Kind.PLAIN) {
            if (function.returnsSet()) {
                level.addSetReturningCall();
            }
            // The parser qualifies the calls that it derives from special syntax, which a printer restores.
            String schema = Objects.requireNonNullElse(call.name().schema(), "");
            var plain =
                    new Expr.Call(function, bound.body(), bound.arguments(), bound.types(), bound.notation(), schema);
            if (!overload.isExpanded()) {
                statement.note(notes -> notes.arguments.put(plain, written(call, overload, plain)));
            }
            return plain;
        }
        WindowSpecification over = call.over();
        Expr filter = level.condition(call.filter(), Clause.FILTER);
        if (level.setReturningCalls() != setReturningCalls) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    (over == null ? "aggregate" : "window")
                            + " function calls cannot contain set-returning function calls");
        }
        return over == null
                ? new AggregateBinder(level).bind(call, bound, filter)
                : level.windows().call(bound, filter, over);
    }

    private static List<QueryNotes.Argument> written(
            SqlExpression.FunctionCall call, Overload overload, Expr.Call bound) {
        var written = new ArrayList<QueryNotes.Argument>();
        for (int position : overload.positions()) {
            // A call in attribute notation has no arguments in the syntax tree.
            boolean isNamed = !call.arguments().isEmpty()
                    && call.arguments().get(written.size()) instanceof SqlExpression.NamedArgument;
            written.add(new QueryNotes.Argument(
                    isNamed ? overload.function().parameterNames().get(position) : null,
                    bound.arguments().get(position)));
        }
        return written;
    }

    private List<Expr> defaults(FunctionSignature function) {
        if (function.defaults().isEmpty()) {
            return List.of();
        }
        return statement.inStoredText(
                () -> OperatorBinder.fields(level.bind(SqlParser.expression("ROW(" + function.defaults() + ")"))));
    }

    private static void checkClauses(SqlExpression.FunctionCall call, FunctionSignature function, int arguments) {
        String name = function.name();
        switch (function.kind()) {
            case PLAIN -> rejectClauses(call);
            case AGGREGATE -> {
                require(!call.withinGroup(), name + " is not an ordered-set aggregate, so it cannot have WITHIN GROUP");
                require(
                        arguments > 0 || call.star(),
                        name + "(*) must be used to call a parameterless aggregate function");
            }
            case ORDERED_SET, HYPOTHETICAL_SET -> {
                require(call.withinGroup(), "WITHIN GROUP is required for ordered-set aggregate " + name);
                checkOrderedSet(call, function);
            }
            case WINDOW -> {
                require(call.over() != null, "window function " + name + " requires an OVER clause");
                require(!call.withinGroup(), "window function " + name + " cannot have WITHIN GROUP");
                if (call.filter() != null) {
                    throw SqlException.unsupported("FILTER for a window function that is not an aggregate");
                }
            }
        }
        if (call.over() != null && (call.distinct() || !call.orderBy().isEmpty())) {
            throw SqlException.unsupported(clauseOf(call) + " in a call of a window function");
        }
    }

    private static void checkOrderedSet(SqlExpression.FunctionCall call, FunctionSignature function) {
        if (call.over() != null) {
            throw SqlException.unsupported("OVER for an ordered-set aggregate");
        }
        boolean isHypothetical = function.kind() == FunctionSignature.Kind.HYPOTHETICAL_SET;
        int expected = isHypothetical ? call.orderBy().size() : function.directCount();
        if (call.arguments().size() != expected) {
            throw new SqlException(
                    SqlState.UNDEFINED_FUNCTION,
                    "function %s with %d direct arguments does not exist (expected: %d)"
                            .formatted(function.name(), call.arguments().size(), expected));
        }
    }

    private static void rejectClauses(SqlExpression.FunctionCall call) {
        String clause = clauseOf(call);
        require(clause == null, clause + " specified, but " + call.name() + " is not an aggregate function");
    }

    /** Returns the first clause of a call that only an aggregate or window function can have. */
    private static @Nullable String clauseOf(SqlExpression.FunctionCall call) {
        if (call.star() || call.distinct()) {
            return call.star() ? "*" : "DISTINCT";
        }
        if (!call.orderBy().isEmpty()) {
            return call.withinGroup() ? "WITHIN GROUP" : "ORDER BY";
        }
        return call.filter() != null ? "FILTER" : call.over() != null ? "OVER" : null;
    }

    private static void require(boolean isValid, String message) {
        if (!isValid) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, message);
        }
    }

    private static String describe(SqlExpression.FunctionCall call, List<Expr> arguments) {
        return arguments.stream()
                .map(argument -> argument.type().toString())
                .collect(Collectors.joining(", ", call.name() + "(", ")"));
    }
}
