package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SourceExpression;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.syntax.tree.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the definition of one column, whose clauses come in any order. */
final class ColumnParser {
    private static final Set<String> CLAUSES =
            KeywordCategory.words("constraint collate not null default generated check unique primary references");

    private final TokenCursor in;
    private final String name;
    private final List<TableElement.Constraint> constraints = new ArrayList<>();
    private @Nullable QualifiedName collation;
    private @Nullable Boolean notNull;
    private @Nullable SourceExpression defaultValue;
    private TableElement.@Nullable Identity identity;
    private @Nullable SourceExpression generated;

    private ColumnParser(TokenCursor in, String name) {
        this.in = in;
        this.name = name;
    }

    static TableElement.Column column(TokenCursor in) {
        int position = in.position();
        return new ColumnParser(in, in.name()).definition(position);
    }

    /** Consumes {@code ALWAYS} or {@code BY DEFAULT}, and returns whether it is the former. */
    static boolean always(TokenCursor in) {
        boolean always = in.accept("always");
        if (!always) {
            in.expect("by", "default");
        }
        return always;
    }

    /** Parses what follows {@code GENERATED} in the definition of an identity column. */
    static TableElement.Identity identity(TokenCursor in) {
        boolean always = always(in);
        in.expect("as", "identity");
        if (in.at("(", ")")) {
            throw in.syntaxError();
        }
        return new TableElement.Identity(
                always, in.at("(") ? in.parenthesized(OptionParser::sequenceOptions) : List.of());
    }

    private TableElement.Column definition(int position) {
        TypeName type = TypeParser.type(in);
        in.reject("COMPRESSION", "compression");
        in.reject("OPTIONS", "options");
        while (CLAUSES.contains(in.word())) {
            clause();
        }
        if (in.at("deferrable") || in.at("initially")) {
            throw in.error("misplaced constraint attribute");
        }
        if (identity != null && Boolean.FALSE.equals(notNull)) {
            throw conflict("NULL/NOT NULL declarations", position);
        }
        return new TableElement.Column(
                name, type, collation, notNull, defaultValue, identity, generated, List.copyOf(constraints), position);
    }

    private void clause() {
        int position = in.position();
        if (in.accept("collate")) {
            if (collation != null) {
                throw conflict("COLLATE clauses", position);
            }
            collation = in.qualifiedName();
            return;
        }
        String constraint = in.accept("constraint") ? in.name() : null;
        switch (in.word()) {
            case "not", "null" -> nullability(position);
            case "default", "generated" -> valueSource(position);
            default -> constraints.add(ConstraintParser.columnConstraint(in, name, constraint, position));
        }
    }

    private void nullability(int position) {
        boolean required = in.accept("not");
        in.expect("null");
        if (notNull != null && notNull != required) {
            throw conflict("NULL/NOT NULL declarations", position);
        }
        notNull = required;
    }

    private void valueSource(int position) {
        if (defaultValue != null || identity != null || generated != null) {
            throw conflict("default, identity or generation clauses", position);
        }
        if (in.either("default", "generated")) {
            defaultValue = ExpressionParser.withSource(in, ExpressionParser::restricted);
        } else if (in.accept("always", "as", "(")) {
            generated = ExpressionParser.withSource(in);
            in.expect(")", "stored");
        } else {
            identity = identity(in);
        }
    }

    private SqlException conflict(String clauses, int position) {
        return TokenCursor.error("conflicting " + clauses + " for column \"" + name + "\"", position);
    }
}
