package io.headgate.cli.coordination.expression;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.projectnessie.cel.Ast;
import org.projectnessie.cel.Env;
import org.projectnessie.cel.EnvOption;
import org.projectnessie.cel.checker.Decls;
import org.projectnessie.cel.common.CELError;
import org.projectnessie.cel.common.types.Err;
import org.projectnessie.cel.relocated.com.google.api.expr.v1alpha1.Type;

/** The variables that an expression may use, with their types. Immutable. */
public final class ExpressionScope {
    /** The type of a variable whose values can have several types. */
    public static final String ANY_TYPE = "dyn";

    /** Bounds the time and the stack that the parser and the type checker need. */
    private static final int MAX_LENGTH = 1_000;

    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_]{0,62}");
    private static final Pattern UNDECLARED = Pattern.compile("undeclared reference to '([^']*)'.*");

    private static final Pattern UNRESOLVED_CALL = Pattern.compile("(?s)'id: (\\d+)\n.*?\n  function: \"(\\w+)\"");

    private static final Set<String> ADDING = Set.of("add", "append", "push", "insert", "concat");

    /** The keywords of CEL, and its names of types. */
    private static final Set<String> RESERVED = Set.of(
            ("as break const continue else false for function if import in let loop namespace null package return "
                            + "true var void while bool bytes double dyn int list map null_type string type uint")
                    .split(" "));

    private static final Env FUNCTIONS = Env.newEnv(EnvOption.declarations(Arrays.stream(DesignFunction.values())
            .map(DesignFunction::declaration)
            .toList()));

    private final Map<String, String> types;
    private final Map<String, List<String>> choices;

    public ExpressionScope() {
        this(Map.of(), Map.of());
    }

    private ExpressionScope(Map<String, String> types, Map<String, List<String>> choices) {
        this.types = types;
        this.choices = choices;
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    public static boolean isReserved(String name) {
        return RESERVED.contains(name);
    }

    public boolean has(String name) {
        return types.containsKey(name);
    }

    /**
     * Returns a scope with one more variable.
     *
     * @param type from {@link CelValues#typeName}, or {@link #ANY_TYPE}
     */
    public ExpressionScope with(String name, String type) {
        var more = new LinkedHashMap<>(types);
        more.put(name, type);
        return new ExpressionScope(more, choices);
    }

    /** Returns a scope with a string variable that has only these values. Comparing it with another is an error. */
    public ExpressionScope withChoice(String name, List<String> values) {
        var more = new LinkedHashMap<>(choices);
        more.put(name, values);
        return new ExpressionScope(with(name, "string").types, more);
    }

    /**
     * Parses and type-checks an expression.
     *
     * @throws ExpressionException for the first syntax or type error
     */
    public CelExpression compile(String text) {
        if (text.length() > MAX_LENGTH) {
            throw ExpressionException.limit(
                    "the expression has " + text.length() + " characters (expected: at most " + MAX_LENGTH + ")");
        }
        Env env = FUNCTIONS.extend(EnvOption.declarations(types.entrySet().stream()
                .map(variable -> Decls.newVar(variable.getKey(), type(variable.getValue())))
                .toList()));
        Env.AstIssuesTuple compiled;
        try {
            SyntaxCheck.of(text);
            // Env.compile would also check an expression that it could not parse, and throw.
            compiled = env.parse(text);
            compiled = compiled.hasIssues() ? compiled : check(env, compiled.getAst());
        } catch (StackOverflowError _) {
            throw ExpressionException.of("the expression is nested too deeply");
        }
        if (compiled.hasIssues()) {
            throw error(text, compiled.getIssues().getErrors().getFirst());
        }
        return new CelExpression(text, env, compiled.getAst(), choices);
    }

    /** cel-java throws, instead of reporting an issue, if the result of an unknown method is an operand. */
    private static Env.AstIssuesTuple check(Env env, Ast parsed) {
        try {
            return env.check(parsed);
        } catch (Err.ErrException e) {
            Matcher call = UNRESOLVED_CALL.matcher(String.valueOf(e.getMessage()));
            if (!call.find()) {
                throw ExpressionException.of("the type of an operand is unknown. Check the names of functions.");
            }
            throw unknownFunction(
                    parsed.getSourceInfo().getPositionsOrDefault(Long.parseLong(call.group(1)), 0), call.group(2));
        }
    }

    private static ExpressionException unknownFunction(int offset, String name) {
        List<String> added =
                Arrays.stream(DesignFunction.values()).map(DesignFunction::word).toList();
        String advice = ADDING.contains(name) ? ". To add x, write l.union([x]) for a set, or l + [x] for a list." : "";
        return ExpressionException.at(
                offset,
                "unknown function " + name + " (expected: a function of CEL, or one of " + String.join(", ", added)
                        + ")" + advice);
    }

    private ExpressionException error(String text, CELError error) {
        int offset = SyntaxCheck.offset(
                text, error.getLocation().line(), error.getLocation().column());
        Matcher undeclared = UNDECLARED.matcher(error.getMessage());
        if (!undeclared.matches()) {
            return ExpressionException.at(offset, TypeAdvice.plain(error.getMessage()));
        }
        String name = undeclared.group(1);
        if (text.startsWith("(", offset)) {
            return unknownFunction(offset, name);
        }
        return ExpressionException.at(
                offset,
                "unknown variable " + name + " (expected: one of " + String.join(", ", types.keySet()) + ")"
                        + (text.equals(name) ? ". For a string, write \"'" + name + "'\"." : ""));
    }

    private static Type type(String name) {
        return switch (name) {
            case "bool" -> Decls.Bool;
            case "int" -> Decls.Int;
            case "string" -> Decls.String;
            case "list" -> DesignFunction.LIST;
            case "map" -> DesignFunction.MAP;
            default -> Decls.Dyn;
        };
    }
}
