package io.headgate.events.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.pages.EntryCursor;
import io.headgate.pages.MemoryFile;
import io.headgate.pages.PageAccess;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageMiss;
import io.headgate.pages.PageReader;
import io.headgate.pages.PageSettings;
import io.headgate.pages.PageSnapshot;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/**
 * Two members that apply the same commands, and must agree. One keeps everything in its write buffer. The other gets
 * each request through the codec, merges when told to, and has no cache, so that it repeats commands after a miss.
 */
final class EventStorePair {
    long nowMillis = 1_000_000;

    private PageSnapshot buffered = empty(PageSettings.DEFAULT);
    private PageSnapshot merged = empty(new PageSettings(/* cacheBytes= */ 0, /* bufferBytes= */ 1 << 20));

    private static PageSnapshot empty(PageSettings settings) {
        return PageFile.create(new MemoryFile(), settings).snapshot();
    }

    <R> R apply(EventCommand<R> command) {
        EventCommand<?> decoded =
                EventStoreCodec.decodeCommand(ByteBuffer.wrap(EventStoreCodec.encodeCommand(command)));
        assertThat(decoded).isEqualTo(command);
        byte[] response;
        try {
            response = respond(decoded, PageAccess.CACHED);
        } catch (PageMiss _) {
            response = respond(decoded, PageAccess.BLOCKING);
        }
        try (PageEditor editor = buffered.edit(PageAccess.BLOCKING)) {
            try {
                R result = EventStateMachine.apply(editor, command, nowMillis);
                assertThat(EventStoreCodec.decodeResult(command, ByteBuffer.wrap(response)))
                        .isEqualTo(result);
                buffered = replace(buffered, editor.snapshot());
                return result;
            } catch (EventStoreRejection rejection) {
                assertThat(response).isEqualTo(EventStoreCodec.encodeRejection(rejection));
                assertThat(rows(editor)).as("the rows after a rejection").isEqualTo(rows());
                throw rejection;
            }
        }
    }

    private <R> byte[] respond(EventCommand<R> command, PageAccess access) {
        try (PageEditor editor = merged.edit(access)) {
            R result = EventStateMachine.apply(editor, command, nowMillis);
            merged = replace(merged, editor.snapshot());
            return EventStoreCodec.encodeResult(command, result);
        } catch (EventStoreRejection rejection) {
            return EventStoreCodec.encodeRejection(rejection);
        }
    }

    <R> R read(EventQuery<R> query) {
        return EventStateMachine.query(merged.reader(PageAccess.BLOCKING), query);
    }

    void merge() {
        merged = replace(merged, merged.merge());
    }

    /** Reclaims until that is complete, and returns the number of steps. */
    int reclaim() {
        int steps = 1;
        while (!apply(new EventCommand.Reclaim()).isComplete()) {
            assertThat(++steps).isLessThan(100);
        }
        return steps;
    }

    /** Returns a store that was restored from a backup without events. */
    EventStorePair withoutEvents() {
        var copy = new EventStorePair();
        copy.nowMillis = nowMillis;
        copy.edit(editor -> EventBackup.copyDefinitions(merged.reader(PageAccess.BLOCKING), editor));
        return copy;
    }

    private void edit(Consumer<PageEditor> change) {
        try (PageEditor first = buffered.edit(PageAccess.BLOCKING);
                PageEditor second = merged.edit(PageAccess.BLOCKING)) {
            change.accept(first);
            change.accept(second);
            buffered = replace(buffered, first.snapshot());
            merged = replace(merged, second.snapshot());
        }
    }

    long usedBytes() {
        return EventStateMachine.usedBytes(buffered.reader(PageAccess.BLOCKING));
    }

    /** Checks that both members have the same rows, and that the quota counts exactly those. */
    void audit() {
        PageReader reader = merged.reader(PageAccess.BLOCKING);
        assertThat(rows(reader)).isEqualTo(rows());
        long bytes = 0;
        for (EventTree tree : EventTree.values()) {
            for (TreeEntry row : entries(reader, tree)) {
                bytes += tree == EventTree.COUNTERS ? 0 : EventRows.cost(row);
            }
        }
        assertThat(usedBytes()).isEqualTo(bytes);
    }

    /** Returns a line for each row. */
    List<String> rows() {
        return rows(buffered.reader(PageAccess.BLOCKING));
    }

    private static List<String> rows(PageReader reader) {
        List<String> lines = new ArrayList<>();
        for (EventTree tree : EventTree.values()) {
            for (TreeEntry row : entries(reader, tree)) {
                lines.add((tree.number() + " " + tree + " " + HexFormat.of().formatHex(row.key()) + " " + row.stamp()
                                + " " + HexFormat.of().formatHex(row.data(), row.from(), row.to()))
                        .strip());
            }
        }
        return lines;
    }

    private static List<TreeEntry> entries(PageReader reader, EventTree tree) {
        List<TreeEntry> entries = new ArrayList<>();
        EntryCursor cursor = reader.scan(tree.number(), TreeScan.ALL);
        for (TreeEntry row = cursor.next(); row != null; row = cursor.next()) {
            entries.add(row);
        }
        return entries;
    }

    private static PageSnapshot replace(PageSnapshot old, PageSnapshot next) {
        old.close();
        return next;
    }
}
