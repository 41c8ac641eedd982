package io.headgate.events.machine;

import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageReader;

/** Applies commands to the event store's trees, and runs queries on them. It keeps nothing between calls. */
public final class EventStateMachine {
    /** The trees from this one on belong to the event store. */
    public static final int FIRST_TREE = 8;

    private EventStateMachine() {}

    /**
     * Applies a command. A rejection is thrown before the first write, so the editor remains usable. After a
     * {@code PageMiss} the editor has part of the changes: drop it, and repeat the command on a new one.
     */
    public static <R> R apply(PageEditor editor, EventCommand<R> command, long timeMillis) {
        return unfinished();
    }

    /** Runs a query. {@link EventQuery.AwaitActivity} returns at once. */
    public static <R> R query(PageReader reader, EventQuery<R> query) {
        return unfinished();
    }

    /** Returns the counter of {@link io.headgate.events.EventActivity}. It reads one small entry. */
    public static long activityCounter(PageReader reader) {
        return unfinished();
    }

    /** Returns the bytes that the quota counts. It reads one small entry. */
    public static long usedBytes(PageReader reader) {
        return unfinished();
    }

    @SuppressWarnings("TypeParameterUnusedInFormals")
    private static <R> R unfinished() {
        throw new UnsupportedOperationException();
    }
}
