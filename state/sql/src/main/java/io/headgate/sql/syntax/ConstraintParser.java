package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.StatementOption;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.syntax.tree.TableElement.Action;
import io.headgate.sql.syntax.tree.TableElement.Constraint;
import io.headgate.sql.syntax.tree.TableElement.Rule;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the constraints of tables and columns. */
final class ConstraintParser {
    /** The clauses that may follow a constraint, in any order. */
    enum Attribute {
        DEFERRABLE,
        NOT_DEFERRABLE,
        INITIALLY_DEFERRED,
        INITIALLY_IMMEDIATE,
        NOT_VALID,
        NO_INHERIT
    }

    private ConstraintParser() {}

    static boolean atTableConstraint(TokenCursor in) {
        return switch (in.word()) {
            case "constraint", "check", "unique", "primary", "foreign" -> true;
            case "exclude" -> in.peek(1).is("(") || in.peek(1).is("using");
            default -> false;
        };
    }

    static Constraint tableConstraint(TokenCursor in) {
        int position = in.position();
        String name = in.accept("constraint") ? in.name() : null;
        in.reject("an exclusion constraint", "exclude");
        Rule rule;
        if (in.accept("check")) {
            rule = new TableElement.Check(in.parenthesized(ExpressionParser::withSource), false);
        } else if (in.accept("foreign")) {
            in.expect("key");
            rule = references(in, in.names());
        } else {
            rule = key(in, null);
        }
        Set<Attribute> attributes = attributes(in);
        if (rule instanceof TableElement.Check check && attributes.remove(Attribute.NO_INHERIT)) {
            rule = new TableElement.Check(check.condition(), true);
        }
        boolean misplaced = attributes.contains(Attribute.NO_INHERIT)
                || (rule instanceof TableElement.Check && isDeferrable(attributes))
                || (rule instanceof TableElement.Key && attributes.contains(Attribute.NOT_VALID));
        if (misplaced) {
            throw SqlException.unsupported("this kind of constraint with "
                            + attributes.toString().replace('_', ' '))
                    .at(position);
        }
        return constraint(name, rule, attributes, position);
    }

    /** Parses {@code CHECK}, {@code UNIQUE}, {@code PRIMARY KEY} or {@code REFERENCES} in a column's definition. */
    static Constraint columnConstraint(TokenCursor in, String column, @Nullable String name, int position) {
        if (in.accept("check")) {
            var check =
                    new TableElement.Check(in.parenthesized(ExpressionParser::withSource), in.accept("no", "inherit"));
            return constraint(name, check, Set.of(), position);
        }
        Rule rule = in.at("references") ? references(in, List.of(column)) : key(in, column);
        Set<Attribute> attributes = attributes(in, /* mayRepeat= */ false);
        if (attributes.contains(Attribute.NOT_VALID) || attributes.contains(Attribute.NO_INHERIT)) {
            throw in.error("NOT VALID and NO INHERIT cannot follow this column constraint");
        }
        return constraint(name, rule, attributes, position);
    }

    static Set<Attribute> attributes(TokenCursor in) {
        return attributes(in, /* mayRepeat= */ true);
    }

    private static Set<Attribute> attributes(TokenCursor in, boolean mayRepeat) {
        Set<Attribute> all = EnumSet.noneOf(Attribute.class);
        for (Attribute next = in.acceptOneOf(Attribute.values());
                next != null;
                next = in.acceptOneOf(Attribute.values())) {
            if (!all.add(next) && !mayRepeat) {
                throw in.error("repeated constraint property");
            }
        }
        if ((all.contains(Attribute.NOT_DEFERRABLE) && isDeferrable(all))
                || (all.contains(Attribute.INITIALLY_DEFERRED) && all.contains(Attribute.INITIALLY_IMMEDIATE))) {
            throw in.error("conflicting constraint properties");
        }
        return all;
    }

    static boolean isDeferrable(Set<Attribute> attributes) {
        return attributes.contains(Attribute.DEFERRABLE) || attributes.contains(Attribute.INITIALLY_DEFERRED);
    }

    static boolean nullsNotDistinct(TokenCursor in) {
        if (!in.accept("nulls")) {
            return false;
        }
        boolean not = in.accept("not");
        in.expect("distinct");
        return not;
    }

    private static Constraint constraint(@Nullable String name, Rule rule, Set<Attribute> attributes, int position) {
        return new Constraint(
                name,
                rule,
                isDeferrable(attributes),
                attributes.contains(Attribute.INITIALLY_DEFERRED),
                attributes.contains(Attribute.NOT_VALID),
                position);
    }

    private static Rule key(TokenCursor in, @Nullable String column) {
        boolean primary = in.either("primary", "unique");
        if (primary) {
            in.expect("key");
        }
        if (column == null && in.accept("using", "index")) {
            return new TableElement.Key(primary, List.of(), List.of(), false, List.of(), in.name());
        }
        boolean nullsNotDistinct = !primary && nullsNotDistinct(in);
        List<String> columns = column == null ? in.names() : List.of(column);
        List<String> include = column == null && in.accept("include") ? in.names() : List.of();
        List<StatementOption> options = OptionParser.with(in);
        if (in.at("using", "index", "tablespace")) {
            in.expect("using", "index");
            OptionParser.tablespace(in);
        }
        return new TableElement.Key(primary, columns, include, nullsNotDistinct, options, null);
    }

    private static Rule references(TokenCursor in, List<String> columns) {
        in.expect("references");
        QualifiedName table = in.qualifiedName();
        List<String> referenced = in.optionalNames();
        in.reject("MATCH PARTIAL", "match", "partial");
        boolean matchFull = in.accept("match") && in.either("full", "simple");
        Action onUpdate = onUpdate(in);
        Action onDelete = in.accept("on", "delete") ? in.expectOneOf(Action.values()) : Action.NO_ACTION;
        List<String> cleared =
                onDelete == Action.SET_NULL || onDelete == Action.SET_DEFAULT ? in.optionalNames() : List.of();
        if (onUpdate == null) {
            onUpdate = onUpdate(in);
        }
        return new TableElement.References(
                columns,
                table,
                referenced,
                matchFull,
                onDelete,
                cleared,
                Objects.requireNonNullElse(onUpdate, Action.NO_ACTION));
    }

    private static @Nullable Action onUpdate(TokenCursor in) {
        if (!in.accept("on", "update")) {
            return null;
        }
        Action action = in.expectOneOf(Action.values());
        in.reject("a column list for ON UPDATE", "(");
        return action;
    }
}
