package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.FromItem.Alias;
import io.headgate.sql.syntax.tree.FromItem.Call;
import io.headgate.sql.syntax.tree.FromItem.Join;
import io.headgate.sql.syntax.tree.FromItem.JoinKind;
import io.headgate.sql.syntax.tree.FromItem.TypedColumn;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the items of {@code FROM} and their joins. */
final class FromParser {
    private static final Set<String> JOIN_WORDS = Set.of("join", "cross", "natural", "inner", "left", "right", "full");

    private FromParser() {}

    static List<FromItem> items(TokenCursor in) {
        // The items become a chain of joins, so each one adds to the height.
        int mark = in.enter();
        List<FromItem> items = in.list(_ -> {
            in.grow();
            return joined(in);
        });
        in.leave(mark);
        return items;
    }

    static FromItem joined(TokenCursor in) {
        int mark = in.enter();
        FromItem item = single(in);
        while (JOIN_WORDS.contains(in.word())) {
            item = join(in, item);
            in.grow();
        }
        in.leave(mark);
        return item;
    }

    private static Join join(TokenCursor in, FromItem left) {
        int position = in.position();
        boolean cross = in.accept("cross");
        boolean natural = !cross && in.accept("natural");
        JoinKind kind = cross || in.at("join") ? JoinKind.INNER : in.expectOneOf(JoinKind.values());
        if (kind != JoinKind.INNER) {
            in.accept("outer");
        }
        in.expect("join");
        if (cross || natural) {
            return new Join(kind, left, single(in), natural, null, List.of(), null, null, position, in.consumedEnd());
        }
        FromItem right = joined(in);
        int end = in.consumedEnd();
        if (in.either("on", "using")) {
            return new Join(
                    kind, left, right, false, ExpressionParser.expression(in), List.of(), null, null, position, end);
        }
        return new Join(
                kind, left, right, false, null, in.names(), in.accept("as") ? in.name() : null, null, position, end);
    }

    private static FromItem single(TokenCursor in) {
        boolean lateral = in.accept("lateral");
        int position = in.position();
        if (in.atParenthesizedQuery()) {
            SqlQuery query = SelectParser.subquery(in);
            Alias alias = alias(in);
            if (alias == null) {
                throw TokenCursor.error("subquery in FROM must have an alias", position);
            }
            return new FromItem.Subquery(query, alias, lateral, position);
        }
        if (lateral || in.at("rows", "from") || CallParser.atCall(in)) {
            return functions(in, position);
        }
        if (in.accept("(")) {
            if (!(joined(in) instanceof Join join) || join.alias() != null) {
                throw in.syntaxError();
            }
            in.expect(")");
            return new Join(
                    join.kind(),
                    join.left(),
                    join.right(),
                    join.natural(),
                    join.on(),
                    join.using(),
                    join.usingAlias(),
                    alias(in),
                    join.position(),
                    join.end());
        }
        var table = new FromItem.Table(in.relation(), alias(in));
        in.reject("TABLESAMPLE", "tablesample");
        return table;
    }

    private static @Nullable Alias alias(TokenCursor in) {
        return in.accept("as") || in.atName() ? new Alias(in.name(), in.optionalNames()) : null;
    }

    private static FromItem functions(TokenCursor in, int position) {
        List<Call> calls = in.accept("rows", "from")
                ? in.parenthesizedList(
                        _ -> new Call(CallParser.windowless(in), in.accept("as") ? typedColumns(in) : List.of()))
                : List.of(new Call(CallParser.windowless(in), List.of()));
        boolean ordinality = in.accept("with", "ordinality");
        if (!in.accept("as") && !in.atName()) {
            return new FromItem.Functions(calls, ordinality, null, position);
        }
        String name = in.at("(") ? null : in.name();
        if (name != null && (!in.at("(") || in.peek(2).is(",") || in.peek(2).is(")"))) {
            return new FromItem.Functions(calls, ordinality, new Alias(name, in.optionalNames()), position);
        }
        if (ordinality || calls.size() > 1 || !calls.getFirst().columns().isEmpty()) {
            throw in.error("this column definition list must follow its function inside ROWS FROM()");
        }
        var call = new Call(calls.getFirst().expression(), typedColumns(in));
        return new FromItem.Functions(List.of(call), false, name == null ? null : new Alias(name, List.of()), position);
    }

    private static List<TypedColumn> typedColumns(TokenCursor in) {
        return in.parenthesizedList(_ -> {
            var column = new TypedColumn(in.name(), TypeParser.type(in));
            in.reject("COLLATE in a column definition list", "collate");
            return column;
        });
    }
}
