package io.headgate.events.member;

import io.headgate.events.machine.EventBackup;
import io.headgate.events.machine.EventStateMachine;
import io.headgate.pages.MemoryFile;
import io.headgate.pages.PageAccess;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageSettings;
import io.headgate.pages.PageSnapshot;
import io.headgate.store.KeyspaceView;
import io.headgate.store.StateWriter;

/** Chooses the part of the event store that a backup contains. The methods block. */
public final class MemberBackups {
    private MemberBackups() {}

    /** Serializes a state with its whole event store.  */
    public static StateWriter withEvents(KeyspaceView view) {
        long bytes = EventStateMachine.usedBytes(view.extension());
        try (PageEditor copy = view.pages().edit(PageAccess.BLOCKING)) {
            return view.serializeWith(copy.snapshot(), bytes);
        }
    }

    /** Serializes a state with only its topics and subscriptions, which it copies to the heap. */
    public static StateWriter withoutEvents(KeyspaceView view) {
        PageFile.Opened scratch = PageFile.create(new MemoryFile(), PageSettings.DEFAULT);
        try (PageFile _ = scratch.file();
                PageSnapshot empty = scratch.snapshot();
                PageEditor definitions = empty.edit(PageAccess.BLOCKING)) {
            EventBackup.copyDefinitions(view.extension(), definitions);
            long bytes = EventStateMachine.usedBytes(definitions);
            return view.serializeWith(definitions.snapshot(), bytes);
        }
    }
}
