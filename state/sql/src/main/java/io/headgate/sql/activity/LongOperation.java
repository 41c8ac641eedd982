package io.headgate.sql.activity;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The progress of a {@code COPY}, a schema change or a large transaction. Written by its session, read by any. */
public final class LongOperation {
    public static final String COPY_FROM = "COPY FROM";
    public static final String COPY_TO = "COPY TO";

    private final String command;
    private final @Nullable String table;
    private final int tableOid;
    private final AtomicLong rows = new AtomicLong();
    private final AtomicLong excludedRows = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    /**
     * Starts to count.
     *
     * @param table null if the command names no single table
     * @param tableOid 0 unless it is a {@code COPY} of a table
     */
    public LongOperation(String command, @Nullable String table, int tableOid) {
        this.command = command;
        this.table = table;
        this.tableOid = tableOid;
    }

    public String command() {
        return command;
    }

    public boolean isCopy() {
        return command.equals(COPY_FROM) || command.equals(COPY_TO);
    }

    public @Nullable String table() {
        return table;
    }

    public int tableOid() {
        return tableOid;
    }

    public long rows() {
        return rows.get();
    }

    public long excludedRows() {
        return excludedRows.get();
    }

    public long bytes() {
        return bytes.get();
    }

    public void addRow() {
        add(rows, 1);
    }

    public void addExcludedRow() {
        add(excludedRows, 1);
    }

    public void addBytes(long count) {
        add(bytes, count);
    }

    /** There is one writer, so this needs no atomic instruction. */
    private static void add(AtomicLong counter, long count) {
        counter.setRelease(counter.getPlain() + count);
    }
}
