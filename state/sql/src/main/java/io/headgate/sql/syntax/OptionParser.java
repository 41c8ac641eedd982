package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SequenceOption;
import io.headgate.sql.syntax.tree.StatementOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Parses the option lists of tables, indexes, sequences and utility statements. */
final class OptionParser {
    private static final Set<String> SEQUENCE_OPTIONS =
            KeywordCategory.words("as cache cycle no increment maxvalue minvalue owned sequence start restart");

    private OptionParser() {}

    /** Consumes {@code WITH (name = value, ...)} if it comes next. */
    static List<StatementOption> with(TokenCursor in) {
        return in.at("with", "(") && in.accept("with") ? storageParameters(in) : List.of();
    }

    static List<StatementOption> storageParameters(TokenCursor in) {
        return in.parenthesizedList(_ -> {
            int position = in.position();
            String name = in.label() + (in.accept(".") ? "." + in.label() : "");
            String value = !in.accept("=") ? null : in.at(SqlToken.Kind.WORD) ? in.label() : in.optionValue();
            return new StatementOption(name, value, List.of(), position);
        });
    }

    /** Consumes {@code (name value, ...)}. */
    static List<StatementOption> utilityOptions(TokenCursor in) {
        return in.parenthesizedList(_ -> {
            int position = in.position();
            String name = in.accept("analyze") || in.accept("analyse")
                    ? "analyze"
                    : in.at("null") ? in.label() : in.unreservedWord();
            if (in.at("(")) {
                return new StatementOption(name, null, in.parenthesizedList(TokenCursor::optionValue), position);
            }
            String value = in.at(",") || in.at(")") ? null : in.accept("*") ? "*" : in.optionValue();
            return new StatementOption(name, value, List.of(), position);
        });
    }

    /** Consumes a {@code TABLESPACE} clause if it comes next and names the only tablespace. */
    static void tablespace(TokenCursor in) {
        if (in.accept("tablespace") && !in.name().equals("pg_default")) {
            throw in.unsupported("TABLESPACE");
        }
    }

    static List<SequenceOption> sequenceOptions(TokenCursor in) {
        var options = new ArrayList<SequenceOption>();
        while (SEQUENCE_OPTIONS.contains(in.word())) {
            addSequenceOption(in, options);
        }
        return List.copyOf(options);
    }

    static void addSequenceOption(TokenCursor in, List<SequenceOption> options) {
        int position = in.position();
        SequenceOption option = sequenceOption(in);
        if (options.stream().anyMatch(option.getClass()::isInstance)) {
            throw TokenCursor.error("conflicting or redundant options", position);
        }
        options.add(option);
    }

    private static SequenceOption sequenceOption(TokenCursor in) {
        if (!SEQUENCE_OPTIONS.contains(in.word())) {
            throw in.syntaxError();
        }
        return switch (in.label()) {
            case "as" -> new SequenceOption.As(TypeParser.type(in));
            case "cache" -> new SequenceOption.Cache(bigint(in));
            case "cycle" -> new SequenceOption.Cycle(true);
            case "increment" -> new SequenceOption.Increment(bigintAfter(in, "by"));
            case "maxvalue" -> new SequenceOption.MaxValue(bigint(in));
            case "minvalue" -> new SequenceOption.MinValue(bigint(in));
            case "start" -> new SequenceOption.Start(bigintAfter(in, "with"));
            case "restart" -> new SequenceOption.Restart(in.accept("with") || in.atSignedNumber() ? bigint(in) : null);
            case "owned" -> ownedBy(in);
            case "sequence" -> {
                in.expect("name");
                yield new SequenceOption.Name(in.qualifiedName());
            }
            default -> {
                if (in.accept("cycle")) {
                    yield new SequenceOption.Cycle(false);
                }
                yield in.either("maxvalue", "minvalue")
                        ? new SequenceOption.MaxValue(null)
                        : new SequenceOption.MinValue(null);
            }
        };
    }

    private static SequenceOption ownedBy(TokenCursor in) {
        in.expect("by");
        int position = in.position();
        List<String> parts = in.dottedName();
        if (parts.equals(List.of("none"))) {
            return new SequenceOption.OwnedBy(null, null);
        }
        return new SequenceOption.OwnedBy(tableOfColumn(parts, position), parts.getLast());
    }

    /** Returns the table in the parts of {@code table.column}. */
    static QualifiedName tableOfColumn(List<String> parts, int position) {
        if (parts.size() == 1) {
            throw TokenCursor.error("column name must be qualified", position);
        }
        return Identifiers.qualifiedName(parts.subList(0, parts.size() - 1), position);
    }

    private static long bigintAfter(TokenCursor in, String optionalWord) {
        in.accept(optionalWord);
        return bigint(in);
    }

    private static long bigint(TokenCursor in) {
        String number = in.signedNumber();
        try {
            return Long.parseLong(number);
        } catch (NumberFormatException _) {
            throw number.matches("-?\\d+")
                    ? new SqlException(
                            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                            "value \"" + number + "\" is out of range for type bigint")
                    : SqlException.invalidInput("bigint", number);
        }
    }
}
