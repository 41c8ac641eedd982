package io.headgate.cli.coordination.expression;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.projectnessie.cel.Env;
import org.projectnessie.cel.EnvOption;
import org.projectnessie.cel.checker.Decls;
import org.projectnessie.cel.common.CELError;
import org.projectnessie.cel.relocated.com.google.api.expr.v1alpha1.Type;

/** The variables that an expression may use, with their types. Immutable. */
public final class ExpressionScope {
    /** The type of a variable whose values can have several types. */
    public static final String ANY_TYPE = "dyn";

    /** Bounds the time and the stack that the parser and the type checker need. */
    private static final int MAX_LENGTH = 1_000;

    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_]{0,62}");
    private static final Pattern UNDECLARED = Pattern.compile("undeclared reference to '([^']*)'.*");

    /** The keywords of CEL, and its names of types. */
    private static final Set<String> RESERVED = Set.of(
            ("as break const continue else false for function if import in let loop namespace null package return "
                            + "true var void while bool bytes double dyn int list map null_type string type uint")
                    .split(" "));

    private static final Env FUNCTIONS = Env.newEnv(EnvOption.declarations(Arrays.stream(DesignFunction.values())
            .map(DesignFunction::declaration)
            .toList()));

    private final Map<String, String> types;

    public ExpressionScope() {
        this(Map.of());
    }

    private ExpressionScope(Map<String, String> types) {
        this.types = types;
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
        return new ExpressionScope(more);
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
            compiled = compiled.hasIssues() ? compiled : env.check(compiled.getAst());
        } catch (StackOverflowError _) {
            throw ExpressionException.of("the expression is nested too deeply");
        }
        if (compiled.hasIssues()) {
            throw error(text, compiled.getIssues().getErrors().getFirst());
        }
        return new CelExpression(text, env, compiled.getAst());
    }

    private ExpressionException error(String text, CELError error) {
        int offset = SyntaxCheck.offset(
                text, error.getLocation().line(), error.getLocation().column());
        Matcher undeclared = UNDECLARED.matcher(error.getMessage());
        if (!undeclared.matches()) {
            return ExpressionException.at(offset, error.getMessage());
        }
        String name = undeclared.group(1);
        if (text.startsWith("(", offset)) {
            List<String> added = Arrays.stream(DesignFunction.values())
                    .map(DesignFunction::word)
                    .toList();
            return ExpressionException.at(
                    offset,
                    "unknown function " + name + " (expected: a function of CEL, or one of " + String.join(", ", added)
                            + ")");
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
