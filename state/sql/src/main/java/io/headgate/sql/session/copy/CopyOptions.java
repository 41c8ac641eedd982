package io.headgate.sql.session.copy;

import io.headgate.sql.syntax.tree.StatementOption;
import java.util.List;

/**
 * The validated options of a {@code COPY}.
 *
 * @param forceQuote for each column that is copied, like {@code forceNotNull} and {@code forceNull}
 */
public record CopyOptions(
        Format format,
        char delimiter,
        String nullText,
        Header header,
        char quote,
        char escape,
        boolean isFreeze,
        List<Boolean> forceQuote,
        List<Boolean> forceNotNull,
        List<Boolean> forceNull) {
    /** The values of {@code FORMAT}. */
    public enum Format {
        TEXT,
        CSV,
        BINARY
    }

    /** The values of {@code HEADER}. */
    public enum Header {
        NONE,
        PRESENT,
        MATCH
    }

    /**
     * Validates the options of a statement.
     *
     * @param columns the names of the columns that are copied
     * @param allColumns the names of all columns of the table or query
     */
    public static CopyOptions of(
            List<StatementOption> options, boolean isInput, List<String> columns, List<String> allColumns) {
        return new CopyOptionReader(options, isInput).read(columns, allColumns);
    }

    public boolean isBinary() {
        return format == Format.BINARY;
    }
}
