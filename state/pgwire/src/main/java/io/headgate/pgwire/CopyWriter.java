package io.headgate.pgwire;

import io.headgate.sql.CopyFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats rows as the lines of {@code COPY ... TO STDOUT}. Immutable. */
final class CopyWriter {
    private final CopyFormat format;

    CopyWriter(CopyFormat format) {
        this.format = format;
    }

    byte[] line(List<@Nullable String> values) {
        var line = new StringBuilder();
        for (int i = 0; i < values.size(); i++) {
            if (i > 0) {
                line.append(format.delimiter());
            }
            String value = values.get(i);
            if (value == null) {
                line.append(format.nullText());
            } else if (format.isCsv()) {
                quote(value, /* isAlone= */ values.size() == 1, line);
            } else {
                escape(value, line);
            }
        }
        return line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    private void quote(String value, boolean isAlone, StringBuilder line) {
        boolean isPlain = !value.equals(format.nullText())
                // Alone on its line it would be the end.
                && !(isAlone && value.equals(CopyReader.END))
                && value.chars()
                        .noneMatch(each ->
                                each == format.delimiter() || each == format.quote() || each == '\n' || each == '\r');
        if (isPlain) {
            line.append(value);
            return;
        }
        line.append(format.quote());
        for (int i = 0; i < value.length(); i++) {
            char each = value.charAt(i);
            if (each == format.quote() || each == format.escape()) {
                line.append(format.escape());
            }
            line.append(each);
        }
        line.append(format.quote());
    }

    private void escape(String value, StringBuilder line) {
        for (int i = 0; i < value.length(); i++) {
            char each = value.charAt(i);
            switch (each) {
                case '\\' -> line.append("\\\\");
                case '\b' -> line.append("\\b");
                case '\f' -> line.append("\\f");
                case '\n' -> line.append("\\n");
                case '\r' -> line.append("\\r");
                case '\t' -> line.append("\\t");
                case 0x0b -> line.append("\\v");
                default -> {
                    if (each == format.delimiter()) {
                        line.append('\\');
                    }
                    line.append(each);
                }
            }
        }
    }
}
