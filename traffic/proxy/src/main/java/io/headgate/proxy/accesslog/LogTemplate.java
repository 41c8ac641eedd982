package io.headgate.proxy.accesslog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.template.Template;
import io.headgate.proxy.template.Variable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The format of a log line: a {@link Template} whose variables are escaped. Immutable.
 *
 * <p>The variables of the usual formats are written straight from a {@link LoggedRequest}, without allocation.
 */
public final class LogTemplate {
    /** nginx accepts no longer request line or header by default. */
    static final int MAX_VALUE_BYTES = 8192;

    /** Bounds a format that repeats long values: from this length on, a line's texts are written as missing. */
    private static final int MAX_LINE_BYTES = 48 * 1024;

    private static final String COMMON_TEXT =
            "${client} - ${auth.user} [${time-local}] \"${request-line}\" ${status} ${response-bytes}";

    /** The Common Log Format. */
    public static final LogTemplate COMMON = builtIn(COMMON_TEXT);

    /** The default format of nginx. */
    public static final LogTemplate COMBINED = builtIn(COMMON_TEXT + " \"${header.referer}\" \"${header.user-agent}\"");

    /** The fields of Caddy's access log that Headgate has, so that filters and parsers for it keep working. */
    public static final String CADDY_TEXT = ("{'level':'info','ts':${time},'logger':'http.log.access',"
                    + "'msg':'handled request',"
                    + "'request':{'remote_ip':'${peer}','client_ip':'${client}','proto':'${protocol}',"
                    + "'method':'${method}','host':'${authority}','uri':'${uri}',"
                    + "'headers':{'User-Agent':['${header.user-agent}'],'Referer':['${header.referer}']}},"
                    + "'bytes_read':${request-bytes},'user_id':'${auth.user}',"
                    + "'duration':${duration},'size':${response-bytes},'status':${status}}")
            .replace('\'', '"');

    public static final LogTemplate CADDY =
            new LogTemplate(Template.parse(CADDY_TEXT, Template.Kind.TEXT), LogEscape.JSON);

    /** A variable and the literal text before it. */
    private static final class Part {
        final byte[] before;
        final Template segment;
        final Variable variable;
        final byte[] argument;

        Part(String before, Template segment) {
            this.before = before.getBytes(ISO_8859_1);
            this.segment = segment;
            variable = Objects.requireNonNull(segment.variable());
            argument = segment.argument().getBytes(ISO_8859_1);
        }
    }

    private final Template template;
    private final LogEscape escape;
    private final Part[] parts;
    private final byte[] end;

    /** Creates a format from a template of the kind {@code TEXT} that has no line break. */
    public LogTemplate(Template template, LogEscape escape) {
        this.template = template;
        this.escape = escape;
        List<Part> found = new ArrayList<>();
        var literal = new StringBuilder();
        for (Template segment : template.segments()) {
            if (segment.constant() != null) {
                literal.append(segment.constant());
            } else {
                found.add(new Part(literal.toString(), segment));
                literal.setLength(0);
            }
        }
        parts = found.toArray(Part[]::new);
        end = literal.toString().getBytes(ISO_8859_1);
    }

    private static LogTemplate builtIn(String text) {
        return new LogTemplate(Template.parse(text, Template.Kind.TEXT), LogEscape.DEFAULT);
    }

    /** Returns the names of the request headers that it writes, in lower case. */
    List<String> requestHeaders() {
        return Arrays.stream(parts)
                .filter(part -> part.variable == Variable.HEADER)
                .map(part -> part.segment.argument())
                .toList();
    }

    boolean uses(Variable variable) {
        return template.uses(variable);
    }

    Set<String> responseHeaders() {
        return template.responseHeaders();
    }

    Set<String> endpointHeaders() {
        return template.arguments(Variable.ENDPOINT_HEADER);
    }

    /** Returns the variables that a {@link LoggedRequest} cannot write by itself. */
    List<Template> otherVariables() {
        return Arrays.stream(parts)
                .filter(part -> !isDirect(part.variable))
                .map(part -> part.segment)
                .toList();
    }

    private static boolean isDirect(Variable variable) {
        return variable == Variable.HEADER
                || variable == Variable.RESPONSE_HEADER
                || variable == Variable.ENDPOINT_HEADER
                || LoggedRequest.writes(variable);
    }

    /** Appends the line for a request that has ended, without a line break. */
    void write(ByteSink out, LoggedRequest request) {
        int limit = out.length() + MAX_LINE_BYTES;
        for (Part part : parts) {
            out.put(part.before);
            boolean hasRoom = out.length() < limit || LoggedRequest.isNumber(part.variable);
            if (!hasRoom || !put(out, part, request)) {
                escape.putMissing(out);
            }
        }
        out.put(end);
    }

    /** Writes one variable. Returns false if it has no value. */
    private boolean put(ByteSink out, Part part, LoggedRequest request) {
        if (part.variable == Variable.HEADER) {
            return request.putHeader(out, part.argument, escape);
        }
        if (LoggedRequest.writes(part.variable)) {
            return request.put(out, part.variable, escape);
        }
        String value = request.expand(part.segment);
        // A value that cannot be computed must not make a condition false, or a client could hide its requests.
        return escape.put(out, value == null ? "-" : value.isEmpty() && !mayBeEmpty(part.variable) ? null : value);
    }

    private static boolean mayBeEmpty(Variable variable) {
        return variable == Variable.MAP
                || variable == Variable.QUERY_WITH_MARK
                || variable == Variable.QUERY_WITH_AMPERSAND;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LogTemplate that && template.equals(that.template) && escape == that.escape;
    }

    @Override
    public int hashCode() {
        return template.hashCode();
    }

    @Override
    public String toString() {
        return template.toString();
    }
}
