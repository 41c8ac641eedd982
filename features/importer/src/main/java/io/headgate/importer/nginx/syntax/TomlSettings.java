package io.headgate.importer.nginx.syntax;

import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceLine;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the flat TOML file of {@code opentelemetry_config} as directives such as {@code exporters.otlp.host}. */
final class TomlSettings {
    private static final Pattern LINE = Pattern.compile(
            "\\s*(?:\\[\\s*([\\w.-]+)\\s*]|([\\w.-]+)\\s*=\\s*(\"[^\"\\\\]*\"|'[^']*'|[\\w.+-]+))?\\s*(?:#.*)?");

    private TomlSettings() {}

    static List<NginxDirective> parse(String file, String text, Ledger ledger) {
        List<NginxDirective> settings = new ArrayList<>();
        String table = "";
        int number = 0;
        for (String line : text.lines().toList()) {
            var at = new SourceLine(file, ++number);
            Matcher parts = LINE.matcher(line);
            if (!parts.matches()) {
                ledger.enter(at, line.replaceFirst("=.*", "= ..."))
                        .unsupported("The importer reads only tables, and keys with one plain value.");
            } else if (parts.group(1) != null) {
                table = parts.group(1) + ".";
            } else if (parts.group(2) != null) {
                String key = table + parts.group(2);
                String value = parts.group(3).replaceFirst("^[\"'](.*).$", "$1");
                settings.add(new NginxDirective(key, List.of(value), List.of(), ledger.enter(at, key)));
            }
        }
        return settings;
    }
}
