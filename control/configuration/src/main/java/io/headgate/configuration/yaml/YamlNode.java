package io.headgate.configuration.yaml;

import java.util.List;
import java.util.SequencedMap;

/** A node of a parsed YAML document, in which every key and value has its position. Not modified after parsing. */
public sealed interface YamlNode {

    /** Where the value begins. */
    SourcePosition at();

    /** What a plain scalar is by YAML 1.2's core schema; a quoted one is always {@code TEXT}. */
    enum ScalarKind {
        NULL("null"),
        BOOLEAN("a boolean"),
        INTEGER("a number"),
        DECIMAL("a decimal number"),
        TEXT("text");

        private final String words;

        ScalarKind(String words) {
            this.words = words;
        }

        String words() {
            return words;
        }
    }

    /**
     * A scalar.
     *
     * @param text as written, without quotes and escapes
     * @param contentColumns columns from {@code at} to the first character of {@code text} when the text stands in the
     *     file character for character, otherwise -1 or {@link #FROM_ENVIRONMENT}
     */
    record Scalar(SourcePosition at, ScalarKind kind, String text, int contentColumns) implements YamlNode {
        /** Marks the result of an {@link EnvironmentTag}. A further component would enlarge millions of scalars. */
        static final int FROM_ENVIRONMENT = -2;

        /** Returns whether the text may be a secret. It then also counts as text, whatever its kind. */
        public boolean isFromEnvironment() {
            return contentColumns == FROM_ENVIRONMENT;
        }
    }

    /** A list. */
    record Sequence(SourcePosition at, List<YamlNode> items) implements YamlNode {}

    /** A mapping, in the order of the file. */
    record Mapping(SourcePosition at, SequencedMap<String, Member> members) implements YamlNode {}

    /** One entry of a mapping; {@code keyAt} is where the key begins. */
    record Member(SourcePosition keyAt, YamlNode value) {}
}
