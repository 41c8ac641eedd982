package io.headgate.sql.deparse;

/** SQL text that is being printed, with PostgreSQL's line breaks and indentation. */
final class IndentedSql {
    /** The indentation of a query inside another. */
    static final int STEP = 8;

    /** Beyond this the indentation grows more slowly and starts over, so that the text stays linear in size. */
    private static final int MAX_INDENT = 40;

    final StringBuilder out = new StringBuilder();
    int indent;

    /** The line break of the latest {@link #wrap}. */
    private int wrapStart;

    private int wrapEnd = -1;

    /** Starts a line at the current indentation. */
    void line(String keyword) {
        line(indent, 0, keyword);
    }

    /** Starts a clause of the current query, {@code offset} columns to the right of where that query starts. */
    void clause(int offset, String keyword) {
        line(indent - STEP, offset, keyword);
    }

    /** Starts a line for the next item of a list, unless that item starts one itself. */
    void wrap() {
        clause(STEP / 2, "");
        wrapStart = out.lastIndexOf("\n");
        wrapEnd = out.length();
    }

    private void line(int level, int offset, String keyword) {
        if (out.length() == wrapEnd) {
            out.setLength(wrapStart);
            wrapEnd = -1;
        }
        while (!out.isEmpty() && out.charAt(out.length() - 1) == ' ') {
            out.setLength(out.length() - 1);
        }
        int spaces = level < MAX_INDENT ? Math.max(level, 0) : (level - MAX_INDENT) / 4 % MAX_INDENT;
        out.append('\n').repeat(' ', spaces + offset).append(keyword);
    }
}
