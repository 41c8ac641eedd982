package io.headgate.importer.nginx;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.proxy.template.Template;

/** Fails a directive whose value nginx accepts and Headgate rejects. Stateless. */
final class RouteValues {
    private RouteValues() {}

    /** Returns the value, or fails the directive if a key of this kind rejects it. */
    static ValueTemplate require(NginxDirective directive, Template.Kind kind, ValueTemplate value) {
        if (AcceptedValues.accepts(kind, value)) {
            return value;
        }
        throw rejected(
                directive,
                switch (kind) {
                    case PATH -> "a path with a leading slash, without dot segments, of at most 1024 characters";
                    case QUERY -> "a query without a fragment, spaces or non-ASCII characters";
                    case HOST, REDIRECT_HOST -> "a host name with an optional port";
                    case LOCATION -> "a well-formed URL whose host is fixed, or is the requested one";
                    case HEADER, TEXT -> TextRule.FIELD_VALUE.expected();
                });
    }

    /** Returns the text, or fails the directive if the rule rejects it. */
    static String require(NginxDirective directive, TextRule rule, String text) {
        if (!rule.accepts(text)) {
            throw rejected(directive, rule.expected());
        }
        return text;
    }

    private static UntranslatableException rejected(NginxDirective directive, String expected) {
        return new UntranslatableException(directive, "Headgate needs " + expected + " here.");
    }
}
