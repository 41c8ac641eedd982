package io.headgate.cli.cluster;

import io.headgate.base.Json;
import io.headgate.configuration.yaml.EnvironmentTag;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sets text values in the top-level sections of a YAML file, and keeps its comments. Confined to one thread. */
final class YamlTextEditor {
    private final Path file;
    private String text;

    YamlTextEditor(Path file, String text) {
        this.file = file;
        this.text = text;
    }

    boolean has(String section, String key) {
        return section(section) instanceof YamlNode.Mapping mapping
                && mapping.members().containsKey(key);
    }

    /** Replaces or adds a key of a section that has at least one, or throws if the section's form prevents that. */
    void set(String section, String key, String value) throws IOException {
        if (section(section) instanceof YamlNode.Mapping mapping) {
            YamlNode.Member old = mapping.members().get(key);
            String quoted = Json.quoted(value);
            if (old == null) {
                SourcePosition first = mapping.members().firstEntry().getValue().keyAt();
                String newline = text.contains("\r\n") ? "\r\n" : "\n";
                String separator =
                        text.charAt(index(mapping.at())) == '{' ? ", " : newline + " ".repeat(first.column() - 1);
                replace(first, 0, key + ": " + quoted + separator);
            } else if (old.value() instanceof YamlNode.Scalar scalar
                    && scalar.contentColumns() >= 0
                    && scalar.at().compareTo(old.keyAt()) > 0) {
                replace(scalar.at(), scalar.text().length() + 2 * scalar.contentColumns(), quoted);
            }
        }
        YamlNode.Member result = section(section) instanceof YamlNode.Mapping mapping
                ? mapping.members().get(key)
                : null;
        if (result == null
                || !(result.value() instanceof YamlNode.Scalar scalar
                        && scalar.text().equals(value))) {
            throw new IOException(file + ": cannot change " + section + "." + key
                    + " (expected: a value on one line, without anchors, tags or escapes)");
        }
    }

    private @Nullable YamlNode section(String name) {
        YamlNode root = YamlReader.read(file.toString(), text, EnvironmentTag.EXPAND, new ProblemCollector());
        YamlNode.Member member =
                root instanceof YamlNode.Mapping mapping ? mapping.members().get(name) : null;
        return member == null ? null : member.value();
    }

    private void replace(SourcePosition at, int length, String replacement) {
        int from = index(at);
        text = text.substring(0, from) + replacement + text.substring(from + length);
    }

    private int index(SourcePosition at) {
        Matcher ends = Pattern.compile("\r\n?|\n").matcher(text);
        int lineStart = 0;
        for (int line = 1; line < at.line() && ends.find(); line++) {
            lineStart = ends.end();
        }
        return text.offsetByCodePoints(lineStart, at.column() - 1);
    }

    @Override
    public String toString() {
        return text;
    }
}
