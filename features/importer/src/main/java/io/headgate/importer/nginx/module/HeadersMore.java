package io.headgate.importer.nginx.module;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A directive of the headers-more module.
 *
 * @param statuses those of all {@code -s} options; empty for any
 * @param types those of all {@code -t} options; empty for any
 * @param flags the other options, such as {@code -a}
 */
public record HeadersMore(
        NginxDirective directive, List<String> statuses, List<String> types, List<String> flags, List<Line> lines) {

    /**
     * One header of the directive.
     *
     * @param name in lower case
     * @param value empty to remove the header
     */
    public record Line(String name, String value, boolean hasColon) {
        /** Whether the name ends with a wildcard. */
        public boolean isPrefix() {
            return name.matches("[\\w-]+\\*") && value.isEmpty();
        }

        public String prefix() {
            return name.replace("*", "");
        }

        /** Returns the variable that has the request header. */
        public String variable() {
            return "$http_" + prefix().replace('-', '_');
        }

        public boolean keepsRequestHeader() {
            return value.equalsIgnoreCase(variable());
        }
    }

    /** Returns the directives for the response. They add up, and those of the outer blocks apply first. */
    public static List<HeadersMore> ofResponse(NginxScope scope) {
        return all(scope, "more_set_headers", "more_clear_headers");
    }

    /** Returns the directives for the request, in the order in which they apply. */
    public static List<HeadersMore> ofRequest(NginxScope scope) {
        return all(scope, "more_set_input_headers", "more_clear_input_headers");
    }

    private static List<HeadersMore> all(NginxScope scope, String set, String clear) {
        return scope.chain().reversed().stream()
                .flatMap(outer -> outer.own(set, clear).stream())
                .map(directive -> of(directive, directive.name().equals(set)))
                .toList();
    }

    private static HeadersMore of(NginxDirective directive, boolean sets) {
        List<String> statuses = new ArrayList<>();
        List<String> types = new ArrayList<>();
        List<String> flags = new ArrayList<>();
        List<Line> lines = new ArrayList<>();
        for (int i = 0; i < directive.args().size(); i++) {
            String arg = directive.arg(i);
            if (arg.equals("-s") || arg.equals("-t")) {
                String list = directive.arg(++i).strip();
                (arg.equals("-s") ? statuses : types).addAll(list.isEmpty() ? List.of() : List.of(list.split("\\s+")));
            } else if (arg.startsWith("-")) {
                flags.add(arg);
            } else {
                String[] parts = arg.split(":", 2);
                lines.add(new Line(
                        parts[0].strip().toLowerCase(Locale.ROOT),
                        sets && parts.length == 2 ? parts[1].strip() : "",
                        /* hasColon= */ parts.length == 2));
            }
        }
        return new HeadersMore(directive, statuses, types, flags, lines);
    }

    /** Returns a line as a directive whose arguments are the name and the value. */
    public NginxDirective asDirective(Line line) {
        return new NginxDirective(directive.name(), List.of(line.name(), line.value()), List.of(), directive.entry());
    }
}
