package io.headgate.proxy.template;

import io.headgate.proxy.template.TemplatePart.Literal;
import io.headgate.proxy.template.TemplatePart.Reference;
import io.headgate.proxy.template.TemplatePart.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits the text of a template into literals and variables, and a URL into scheme, host and target. Stateless. */
final class TemplateParser {
    private static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");
    private static final Pattern VISIBLE_ASCII = Pattern.compile("[!-~]+");
    private static final Pattern DOMAIN = Pattern.compile("\\.\\w");
    private static final List<Variable> VARIABLES = List.of(Variable.values());

    /**
     * The sections of a URL.
     *
     * @param scheme includes {@code ://}; empty, like the host, if the URL is relative
     * @param target the path, query and fragment
     */
    record Url(List<TemplatePart> scheme, List<TemplatePart> host, List<TemplatePart> target) {}

    private TemplateParser() {}

    /** @param maps returns the map behind a variable such as {@code map.a} or {@code capture.b}, or null */
    static List<TemplatePart> parts(String text, Function<String, @Nullable LookupMap> maps) {
        List<TemplatePart> parts = new ArrayList<>();
        var literal = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) != '$') {
                literal.append(text.charAt(at++));
            } else if (text.startsWith("$$", at)) {
                literal.append('$');
                at += 2;
            } else {
                int end = text.indexOf('}', at);
                if (!text.startsWith("${", at) || end < 0) {
                    throw new TemplateSyntaxException("the $ at character " + (at + 1)
                            + " begins no variable. Write ${NAME} for a variable, or $$ for a dollar sign.");
                }
                addLiteral(parts, literal.toString());
                literal.setLength(0);
                parts.add(withMap(reference(text.substring(at + 2, end)), maps));
                at = end + 1;
            }
        }
        addLiteral(parts, literal.toString());
        return List.copyOf(parts);
    }

    private static void addLiteral(List<TemplatePart> parts, String text) {
        if (!text.isEmpty()) {
            parts.add(new Literal(text));
        }
    }

    private static Reference withMap(Reference reference, Function<String, @Nullable LookupMap> maps) {
        Variable variable = reference.variable();
        if (variable != Variable.MAP && variable != Variable.NAMED_GROUP) {
            return reference;
        }
        LookupMap map = maps.apply(reference.name());
        if (map == null && variable == Variable.MAP) {
            throw new TemplateSyntaxException("unknown map " + reference.argument());
        }
        return new Reference(variable, reference.argument(), map);
    }

    private static Reference reference(String name) {
        if (name.length() == 1 && name.charAt(0) >= '1' && name.charAt(0) <= '9') {
            return new Reference(Variable.GROUP, name);
        }
        for (Variable variable : VARIABLES) {
            if (variable.takesArgument() && name.startsWith(variable.spelling())) {
                return withArgument(variable, name.substring(variable.spelling().length()));
            }
            if (!name.isEmpty() && name.equals(variable.spelling())) {
                if (variable.isOfMachine()) {
                    var _ = MachineValues.of(variable);
                }
                return new Reference(variable, "");
            }
        }
        throw new TemplateSyntaxException("unknown variable ${" + name + "}", name);
    }

    private static Reference withArgument(Variable variable, String argument) {
        if (!(variable == Variable.PARAMETER || variable == Variable.CLAIM ? VISIBLE_ASCII : TOKEN)
                .matcher(argument)
                .matches()) {
            throw new TemplateSyntaxException(new Reference(variable, argument) + " needs a valid name after the dot");
        }
        boolean isHeader = variable == Variable.HEADER
                || variable == Variable.RESPONSE_HEADER
                || variable == Variable.ENDPOINT_HEADER;
        return new Reference(variable, isHeader ? argument.toLowerCase(Locale.ROOT) : argument);
    }

    /**
     * Splits a URL. The host ends at a literal {@code /}, {@code ?} or {@code #}, or at a variable that follows a
     * complete name: the group in {@code https://example.com${1}} is a path, that in {@code https://${1}.example.com}
     * is not.
     */
    static Url url(List<TemplatePart> parts) {
        List<TemplatePart> rest = new ArrayList<>(parts);
        List<TemplatePart> scheme = takeScheme(rest);
        List<TemplatePart> host = new ArrayList<>();
        while (!scheme.isEmpty() && !rest.isEmpty() && continuesHost(host, rest.getFirst())) {
            TemplatePart part = rest.removeFirst();
            if (part instanceof Literal(var text) && endOfHost(text) < text.length()) {
                rest.addFirst(new Literal(text.substring(endOfHost(text))));
                part = new Literal(text.substring(0, endOfHost(text)));
            }
            host.add(part);
        }
        return new Url(scheme, List.copyOf(host), List.copyOf(rest));
    }

    private static List<TemplatePart> takeScheme(List<TemplatePart> parts) {
        if (!parts.isEmpty() && variable(parts.getFirst()) == Variable.SCHEME) {
            TemplatePart scheme = parts.removeFirst();
            if (!takePrefix(parts, "://")) {
                throw new TemplateSyntaxException("${scheme} must be followed by ://");
            }
            return List.of(scheme, new Literal("://"));
        }
        for (String scheme : List.of("http://", "https://")) {
            if (takePrefix(parts, scheme)) {
                return List.of(new Literal(scheme));
            }
        }
        return List.of();
    }

    private static boolean takePrefix(List<TemplatePart> parts, String prefix) {
        if (parts.isEmpty() || !(parts.getFirst() instanceof Literal(var text)) || !text.startsWith(prefix)) {
            return false;
        }
        parts.removeFirst();
        if (text.length() > prefix.length()) {
            parts.addFirst(new Literal(text.substring(prefix.length())));
        }
        return true;
    }

    private static boolean continuesHost(List<TemplatePart> host, TemplatePart next) {
        if (next instanceof Literal(var text)) {
            return endOfHost(text) > 0;
        }
        return host.isEmpty()
                || (host.getLast() instanceof Literal(var text) && ".-:".indexOf(text.charAt(text.length() - 1)) >= 0);
    }

    private static int endOfHost(String text) {
        int end = 0;
        while (end < text.length() && "/?#".indexOf(text.charAt(end)) < 0) {
            end++;
        }
        return end;
    }

    /** Rejects a host in which a value from the request is not followed by a literal domain. */
    static void requireFixedDomain(List<TemplatePart> host) {
        for (TemplatePart part : host.reversed()) {
            if (part instanceof Literal(var text) ? DOMAIN.matcher(text).find() : isCheckedWhenResolved(part)) {
                return;
            }
            Variable variable = variable(part);
            if (!(part instanceof Literal) && (variable == null || !variable.isOwnAddress())) {
                throw new TemplateSyntaxException(part + " would let a request choose the host of the redirect."
                        + " Put a fixed domain after it, or use ${host}.");
            }
        }
    }

    /** A map may give a fixed domain, and a group of a condition on the host may be a domain of this proxy. */
    private static boolean isCheckedWhenResolved(TemplatePart part) {
        return part instanceof Reference(var variable, var _, var map)
                && map != null
                && (variable == Variable.MAP
                        || map.inputs().stream()
                                .anyMatch(input -> input.variable().isOwnAddress()));
    }

    private static @Nullable Variable variable(TemplatePart part) {
        return switch (part) {
            case Literal _ -> null;
            case Reference reference -> reference.variable();
            case Value value -> value.source();
        };
    }
}
