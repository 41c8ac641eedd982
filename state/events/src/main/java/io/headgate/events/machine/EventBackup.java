package io.headgate.events.machine;

import io.headgate.pages.PageEditor;
import io.headgate.pages.PageReader;

/** The event store's part of a backup. */
public final class EventBackup {
    private EventBackup() {}

    /** Writes a store with the topics and subscriptions of another, but without its events. May spill. */
    public static void copyDefinitions(PageReader from, PageEditor emptyTarget) {}
}
