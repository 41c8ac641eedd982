package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.List;

/** Translates {@code encode}. Stateless. */
final class EncodeDirective {
    private static final List<String> ENCODINGS = List.of("zstd", "br", "gzip");
    private static final int DEFAULT_MINIMUM_BYTES = 512;
    private static final long MAX_MINIMUM_BYTES = 512 << 20;

    private EncodeDirective() {}

    /** Returns the value of {@code compress}. */
    static OutputMap translate(CaddyDirective directive) {
        directive.translated();
        List<String> encodings = new ArrayList<>();
        OutputMap compress = OutputMap.of("encodings", encodings).put("min-size", DEFAULT_MINIMUM_BYTES);
        for (CaddyDirective option : directive.children()) {
            switch (option.name()) {
                case "zstd", "br", "gzip" -> {
                    encodings.add(option.name());
                    level(option, compress);
                }
                case "minimum_length" ->
                    compress.put("min-size", Math.min(CaddyValues.size(option), MAX_MINIMUM_BYTES));
                case "match" ->
                    (option.args().isEmpty() ? option.children() : List.of(option.inner()))
                            .forEach(condition -> types(condition, compress));
                default -> option.unsupported("See the keys of compress.");
            }
        }
        encodings.addAll(directive.args());
        if (!ENCODINGS.containsAll(encodings)) {
            throw directive.invalid(encodings + " (expected: zstd, br or gzip)");
        }
        return compress.put(
                "encodings",
                encodings.isEmpty()
                        ? List.of("zstd", "gzip")
                        : encodings.stream().distinct().toList());
    }

    private static void level(CaddyDirective encoding, OutputMap compress) {
        if (encoding.args().isEmpty()) {
            return;
        }
        if (encoding.arg(0).matches("[1-9]")) {
            compress.map("levels").put(encoding.name(), Integer.parseInt(encoding.arg(0)));
        } else {
            encoding.entry().differs("Headgate uses its default level. Set a number in compress.levels.");
        }
    }

    private static void types(CaddyDirective condition, OutputMap compress) {
        if (condition.name().equals("header") && condition.arg(0).equalsIgnoreCase("content-type")) {
            String type = condition.arg(1).replaceFirst("(?<=[^/])\\*$|;.*", "");
            if (type.matches("\\*|\\*\\+\\w+|[\\w.+-]+/(\\*|[\\w.+-]*\\w)")) {
                compress.add("types", type);
            } else {
                condition.unsupported("compress.types takes media types, and the patterns text/*, *+json and *.");
            }
        } else {
            condition.unsupported("Headgate selects the responses to compress by media type and size.");
        }
    }
}
