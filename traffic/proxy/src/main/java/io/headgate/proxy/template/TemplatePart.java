package io.headgate.proxy.template;

import org.jspecify.annotations.Nullable;

/** A piece of a parsed template, or of a map's value for one request. */
sealed interface TemplatePart {
    /** Text of the configuration; never empty. In a parsed template it is never next to another literal. */
    record Literal(String text) implements TemplatePart {}

    /**
     * A variable.
     *
     * @param argument names a header, parameter, cookie, claim, map or group, and is otherwise empty
     * @param map gives the value of a map's variable, or of a group of {@code match.text}; otherwise null
     */
    record Reference(
            Variable variable, String argument, @Nullable LookupMap map) implements TemplatePart {
        Reference(Variable variable, String argument) {
            this(variable, argument, /* map= */ null);
        }

        String name() {
            return variable.spelling() + argument;
        }

        @Override
        public String toString() {
            return "${" + name() + "}";
        }
    }

    /**
     * Unescaped text from a request.
     *
     * @param source the variable whose guarantees the text has; null for an arbitrary part of a variable's value
     */
    record Value(
            String text, Variable.Content content, @Nullable Variable source) implements TemplatePart {}
}
