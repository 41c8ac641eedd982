package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The value of a sample expression such as {@code req.hdr(host),lower}, as far as it is known at import time. */
sealed interface FetchedSample {
    /** The fetch finds nothing, as for a header that a rule has removed. */
    record Absent() implements FetchedSample {}

    /** Text that is known, or that Headgate can produce but not test. */
    record Text(ValueTemplate text) implements FetchedSample {}

    /** A part of the request as the client sent it, converted to lower case if {@code folded}. */
    record Part(Subject subject, String name, boolean folded) implements FetchedSample {}

    /** The number of a header's lines, or of the values between their commas. */
    record Count(String header, boolean countsLines) implements FetchedSample {}

    /** The number in {@code Content-Length}. */
    record Length() implements FetchedSample {}

    /** The path, which a rule may have rewritten, with the original query. */
    record Target(FetchedSample path) implements FetchedSample {}

    /** A value that depends only on the HTTP version, with one text for each of {@link #PROTOCOLS}. */
    record Version(List<String> values) implements FetchedSample {
        static final List<String> PROTOCOLS = List.of("HTTP/1.0", "HTTP/1.1", "HTTP/2", "HTTP/3");
    }

    /** The {@code Host} header followed by the path. */
    record Base(FetchedSample path) implements FetchedSample {}

    /** 1 if the client has a verified certificate, and otherwise 0. */
    record HasCertificate() implements FetchedSample {}

    /** One attribute, such as {@code CN}, of the distinguished name in a variable. */
    record NameAttribute(String variable, String type) implements FetchedSample {
        /** Returns the variable that has only this attribute. */
        Optional<String> ownVariable() {
            return type.equals("CN") && variable.endsWith("subject")
                    ? Optional.of("client-certificate.common-name")
                    : Optional.empty();
        }
    }

    /** Bytes of the client's certificate, which a variable has in the encoding of one converter. */
    record Binary(String converter, String variable) implements FetchedSample {}

    /** The path after a rewrite that has replaced only its start. */
    record Rewritten(ValueTemplate text, PathOrigin origin) implements FetchedSample {}

    /**
     * The result of a map.
     *
     * @param method how the keys are compared, as in {@code -m}
     * @param value the variable of the map in the output
     */
    record Lookup(FetchedSample key, String method, List<String> keys, boolean hasDefault, FetchedSample value)
            implements FetchedSample {}

    /**
     * A counter of a stick table.
     *
     * @param period of a rate; null for a number of concurrent connections
     * @param settings the keys of a limit that counts the same clients
     * @param includesRequest whether the request that a rule tests has been counted
     */
    record Rate(
            TableLimits.Counter counter,
            @Nullable Duration period,
            OutputMap settings,
            boolean includesRequest,
            OptionalInt requestsPerConnection)
            implements FetchedSample {}

    /** A counter that is positive under a condition and otherwise 0. */
    record Flag(AclCondition isSet) implements FetchedSample {}

    /** A stand-in for a value that Headgate lacks. It suits routing, but not access rules. */
    record Approximate(FetchedSample standIn, String reason) implements FetchedSample {}

    /** Something that Headgate does not know, with a sentence for the report. */
    record Unavailable(String reason) implements FetchedSample {}

    static FetchedSample constant(Object value) {
        return new Text(ValueTemplate.literal(value instanceof Boolean flag ? (flag ? "1" : "0") : value.toString()));
    }

    static FetchedSample variable(String name) {
        return new Text(ValueTemplate.variable(name));
    }

    static FetchedSample part(Subject subject, String name) {
        return new Part(subject, name, /* folded= */ false);
    }

    /** Returns the value as a template, if Headgate has the variables for it. */
    default Optional<ValueTemplate> template() {
        return switch (this) {
            case Absent _ -> Optional.of(ValueTemplate.EMPTY);
            case Text(var text) -> Optional.of(text);
            case Rewritten rewritten -> Optional.of(rewritten.text());
            case Lookup lookup -> lookup.value().template();
            case Target(var path) ->
                path instanceof Part
                        ? Optional.of(ValueTemplate.variable("uri"))
                        : path.template().map(text -> text.plus(ValueTemplate.variable("?query")));
            case Base(var path) -> path.template().map(ValueTemplate.variable("authority")::plus);
            case Approximate approximate -> approximate.standIn().template();
            case NameAttribute attribute -> attribute.ownVariable().map(ValueTemplate::variable);
            case Count _, Length _, Version _, HasCertificate _, Binary _, Rate _, Flag _, Unavailable _ ->
                Optional.empty();
            // Host names mean the same in either case.
            case Part(var subject, var name, var folded) ->
                folded && subject != Subject.HOST && subject != Subject.AUTHORITY
                        ? Optional.empty()
                        : Optional.of(ValueTemplate.variable(variableOf(subject, name)));
        };
    }

    private static String variableOf(Subject subject, String name) {
        return switch (subject) {
            case PATH, METHOD, CLIENT, AUTHORITY, HOST -> subject.name().toLowerCase(Locale.ROOT);
            case HEADER, HEADER_ITEM -> "header." + name;
            case COOKIE -> "cookie." + name;
            case PARAMETER -> "query." + name;
            case CERTIFICATE -> throw new IllegalArgumentException("subject: CERTIFICATE (expected: a text)");
            case VARIABLE, ADDRESS -> name;
        };
    }
}
