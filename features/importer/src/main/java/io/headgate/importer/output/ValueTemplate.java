package io.headgate.importer.output;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A value of the output that may contain Headgate's variables. Literal text stays text, whatever it contains. {@link
 * OutputMap} writes a template without variables as a plain string, and any other as <code>{ template: ... }</code>.
 *
 * @param parts without empty or adjacent literals
 */
public record ValueTemplate(List<Part> parts) {
    public static final ValueTemplate EMPTY = new ValueTemplate(List.of());

    /** Literal text or a variable. */
    public sealed interface Part {}

    public record Literal(String text) implements Part {}

    /** A variable such as {@code client}, {@code header.x-user} or {@code 1}. */
    public record Variable(String name) implements Part {}

    public ValueTemplate {
        List<Part> merged = new ArrayList<>();
        for (Part part : parts) {
            if (part instanceof Literal(var text) && !merged.isEmpty() && merged.getLast() instanceof Literal last) {
                merged.set(merged.size() - 1, new Literal(last.text() + text));
            } else if (!part.equals(new Literal(""))) {
                merged.add(part);
            }
        }
        parts = List.copyOf(merged);
    }

    public static ValueTemplate literal(String text) {
        return new ValueTemplate(List.of(new Literal(text)));
    }

    public static ValueTemplate variable(String name) {
        return new ValueTemplate(List.of(new Variable(name)));
    }

    /** Returns this template followed by another. */
    public ValueTemplate plus(ValueTemplate next) {
        List<Part> both = new ArrayList<>(parts);
        both.addAll(next.parts);
        return new ValueTemplate(both);
    }

    /** Returns this template followed by literal text. */
    public ValueTemplate plus(String text) {
        return plus(literal(text));
    }

    /** Returns this template with each variable replaced by what the function returns for its name. */
    public ValueTemplate replace(Function<String, ValueTemplate> replacement) {
        ValueTemplate result = EMPTY;
        for (Part part : parts) {
            result = switch (part) {
                case Literal(var text) -> result.plus(text);
                case Variable(var name) -> result.plus(replacement.apply(name));
            };
        }
        return result;
    }

    public boolean isLiteral() {
        return parts.stream().allMatch(Literal.class::isInstance);
    }

    /** Returns the names of the variables, in their order. */
    public Stream<String> variables() {
        return parts.stream().flatMap(part -> part instanceof Variable(var name) ? Stream.of(name) : Stream.empty());
    }

    public boolean uses(String variable) {
        return parts.contains(new Variable(variable));
    }

    /** Returns the literal text before the first variable, which is all of a literal template. */
    public String text() {
        return !parts.isEmpty() && parts.getFirst() instanceof Literal(var text) ? text : "";
    }

    /** Returns the template in Headgate's syntax. */
    @Override
    public String toString() {
        var source = new StringBuilder();
        for (Part part : parts) {
            source.append(
                    switch (part) {
                        case Literal(var text) -> text.replace("$", "$$");
                        case Variable(var name) -> "${" + name + "}";
                    });
        }
        return source.toString();
    }
}
