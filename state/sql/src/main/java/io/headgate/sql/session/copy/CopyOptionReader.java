package io.headgate.sql.session.copy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.copy.CopyOptions.Format;
import io.headgate.sql.session.copy.CopyOptions.Header;
import io.headgate.sql.syntax.tree.StatementOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Validates the options of one {@code COPY}, with PostgreSQL's SQLSTATE for each mistake. */
final class CopyOptionReader {
    private static final Set<String> NAMES = Set.of(
            "format",
            "freeze",
            "delimiter",
            "null",
            "header",
            "quote",
            "escape",
            "force_quote",
            "force_not_null",
            "force_null",
            "encoding");

    /** Characters with a meaning after a backslash in the text format. */
    private static final String RESERVED_IN_TEXT = "\\.abcdefghijklmnopqrstuvwxyz0123456789";

    private final Map<String, StatementOption> options = new HashMap<>();
    private final boolean isInput;

    CopyOptionReader(List<StatementOption> written, boolean isInput) {
        this.isInput = isInput;
        for (StatementOption option : written) {
            if (!NAMES.contains(option.name())) {
                throw syntaxError("option \"" + option.name() + "\" not recognized")
                        .at(option.position());
            }
            if (options.put(option.name(), option) != null) {
                throw syntaxError("conflicting or redundant options").at(option.position());
            }
        }
    }

    CopyOptions read(List<String> columns, List<String> allColumns) {
        Format format = format();
        Header header = header();
        checkEncoding();
        if (format == Format.BINARY && (options.containsKey("delimiter") || options.containsKey("null"))) {
            throw syntaxError("cannot specify DELIMITER or NULL in BINARY mode");
        }
        boolean isCsv = format == Format.CSV;
        char delimiter = character("delimiter", isCsv ? ',' : '\t');
        String nullText = text("null", isCsv ? "" : "\\N");
        checkSeparators(isCsv, delimiter, nullText);
        if (format == Format.BINARY && header != Header.NONE) {
            throw SqlException.unsupported("HEADER in BINARY mode");
        }
        requireCsv(isCsv, "quote", "escape", "force_quote", "force_not_null", "force_null");
        char quote = character("quote", '"');
        if (isCsv && delimiter == quote) {
            throw invalid("COPY delimiter and quote must be different");
        }
        if (nullText.indexOf(delimiter) >= 0 || (isCsv && nullText.indexOf(quote) >= 0)) {
            throw SqlException.unsupported("a NULL specification that contains the delimiter or the quote");
        }
        StatementOption freeze = options.get("freeze");
        return new CopyOptions(
                format,
                delimiter,
                nullText,
                header,
                quote,
                character("escape", quote),
                freeze != null && OptionValues.bool(freeze),
                flags("force_quote", !isInput, columns, allColumns),
                flags("force_not_null", isInput, columns, allColumns),
                flags("force_null", isInput, columns, allColumns));
    }

    private Format format() {
        String name = text("format", "text");
        return switch (name) {
            case "text" -> Format.TEXT;
            case "csv" -> Format.CSV;
            case "binary" -> Format.BINARY;
            default -> throw invalid("COPY format \"" + name + "\" not recognized");
        };
    }

    private Header header() {
        StatementOption option = options.get("header");
        if (option == null) {
            return Header.NONE;
        }
        if (!"match".equalsIgnoreCase(option.value())) {
            return OptionValues.bool(option) ? Header.PRESENT : Header.NONE;
        }
        if (!isInput) {
            throw SqlException.unsupported("HEADER MATCH in COPY TO");
        }
        return Header.MATCH;
    }

    private void checkEncoding() {
        String name = text("encoding", "UTF8");
        if (!name.replaceAll("[^A-Za-z0-9]", "").matches("(?i)utf8|unicode|sqlascii")) {
            throw SqlException.unsupported("COPY in the encoding " + name);
        }
    }

    private static void checkSeparators(boolean isCsv, char delimiter, String nullText) {
        if (delimiter == '\n' || delimiter == '\r' || nullText.contains("\n") || nullText.contains("\r")) {
            throw invalid("COPY delimiter and null representation cannot use newline or carriage return");
        }
        if (!isCsv && RESERVED_IN_TEXT.indexOf(delimiter) >= 0) {
            throw invalid("COPY delimiter cannot be \"" + delimiter + "\"");
        }
    }

    private void requireCsv(boolean isCsv, String... names) {
        for (String name : names) {
            if (!isCsv && options.containsKey(name)) {
                throw SqlException.unsupported("COPY option " + name + " outside CSV mode");
            }
        }
    }

    private List<Boolean> flags(String name, boolean isAllowed, List<String> columns, List<String> allColumns) {
        StatementOption option = options.get(name);
        if (option == null) {
            return Collections.nCopies(columns.size(), false);
        }
        boolean isAll = name.equals("force_quote") && "*".equals(option.value());
        if (!isAll && option.list().isEmpty()) {
            throw invalid("argument to option \"" + name + "\" must be a list of column names");
        }
        if (!isAllowed) {
            throw SqlException.unsupported("option " + name + " in COPY " + (isInput ? "FROM" : "TO"));
        }
        var seen = new HashSet<String>();
        for (String column : option.list()) {
            if (!seen.add(column)) {
                throw new SqlException(SqlState.DUPLICATE_COLUMN, "column \"" + column + "\" specified more than once");
            }
            if (!allColumns.contains(column)) {
                throw new SqlException(SqlState.UNDEFINED_COLUMN, "column \"" + column + "\" does not exist");
            }
            if (!columns.contains(column)) {
                throw new SqlException(
                        SqlState.INVALID_COLUMN_REFERENCE, name + " column \"" + column + "\" not referenced by COPY");
            }
        }
        return columns.stream()
                .map(column -> isAll || option.list().contains(column))
                .toList();
    }

    private String text(String name, String initial) {
        StatementOption option = options.get(name);
        return option == null ? initial : OptionValues.text(option);
    }

    private char character(String name, char initial) {
        String text = text(name, String.valueOf(initial));
        if (text.length() != 1 || text.charAt(0) >= 0x80) {
            throw SqlException.unsupported("a COPY " + name + " other than a single one-byte character");
        }
        return text.charAt(0);
    }

    private static SqlException syntaxError(String message) {
        return new SqlException(SqlState.SYNTAX_ERROR, message);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
