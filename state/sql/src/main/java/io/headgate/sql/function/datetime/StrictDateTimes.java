package io.headgate.sql.function.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.datetime.TypedDateTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads dates and times as the {@code jsonpath} method {@code .datetime()} does: the text must match exactly. */
public final class StrictDateTimes {
    private static final String SEPARATORS = "-./,':; ";

    private static final List<String> ISO_TEMPLATES = Stream.concat(
                    Stream.of("YYYY-MM-DD"),
                    Stream.of("", "YYYY-MM-DD ", "YYYY-MM-DD\"T\"")
                            .flatMap(date -> Stream.of(".USTZH:TZM", ".USTZH", "TZH:TZM", "TZH", ".US", "")
                                    .map(rest -> date + "HH24:MI:SS" + rest)))
            .toList();

    private StrictDateTimes() {}

    /** Reads one of the forms of ISO 8601. */
    public static TypedDateTime parse(String text, ValueContext context) {
        for (String template : ISO_TEMPLATES) {
            try {
                return parse(text, template, context);
            } catch (SqlException e) {
                if (!e.state().code().startsWith("22")) {
                    throw e;
                }
            }
        }
        throw new SqlException(
                SqlState.INVALID_ARGUMENT_FOR_SQL_JSON_DATETIME_FUNCTION,
                "datetime format is not recognized: \"" + text + "\"");
    }

    public static TypedDateTime parse(String text, String template, ValueContext context) {
        Set<TemplatePattern.Part> parts = parts(new DateTimeTemplate(template, context));
        return TemplateInputParser.parseStrictly(text, template, context).toTyped(kind(parts));
    }

    private static Set<TemplatePattern.Part> parts(DateTimeTemplate template) {
        Set<TemplatePattern.Part> parts = EnumSet.noneOf(TemplatePattern.Part.class);
        for (DateTimeTemplate.Item item = template.next(); item != null; item = template.next()) {
            switch (item) {
                case DateTimeTemplate.Placeholder placeholder ->
                    parts.add(placeholder.pattern().part());
                case DateTimeTemplate.Verbatim(int character, boolean isQuoted) -> {
                    if (!isQuoted && SEPARATORS.indexOf(character) < 0) {
                        // Not a data exception, which a condition or a silent call would hide.
                        throw SqlException.unsupported(
                                "the separator \"" + Character.toString(character) + "\" in .datetime()");
                    }
                }
            }
        }
        return parts;
    }

    private static TypedDateTime.Kind kind(Set<TemplatePattern.Part> parts) {
        boolean hasDate = parts.contains(TemplatePattern.Part.DATE);
        boolean hasZone = parts.contains(TemplatePattern.Part.ZONE);
        if (!parts.contains(TemplatePattern.Part.TIME)) {
            if (hasZone || !hasDate) {
                throw new SqlException(SqlState.INVALID_DATETIME_FORMAT, "the datetime template lacks a time");
            }
            return TypedDateTime.Kind.DATE;
        }
        if (hasDate) {
            return hasZone ? TypedDateTime.Kind.TIMESTAMPTZ : TypedDateTime.Kind.TIMESTAMP;
        }
        return hasZone ? TypedDateTime.Kind.TIMETZ : TypedDateTime.Kind.TIME;
    }
}
