package io.headgate.certificates.order;

import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.sealed.EntryStorage.Writer;
import java.io.IOException;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;

/** An action that the shell performs for the {@link OrderMachine}, in order. If one fails, it drops the rest. */
sealed interface OrderEffect {
    /** Becomes or stays the writer. */
    record Lead() implements OrderEffect {}

    record Resign() implements OrderEffect {}

    /** Changes entries durably. The machine has seen the change before its next step. */
    record Write(Map<String, Entry> written, Set<String> deleted) implements OrderEffect {}

    /** Runs a blocking request on another thread, and passes its result to {@link OrderMachine#complete}. */
    record Call(Function<Fence, Completion> request) implements OrderEffect {}

    /** Publishes an event. */
    record Report(String message, SequencedMap<String, Object> fields) implements OrderEffect {}

    /** The right to write under which a call started, and the version of the last write before it. */
    record Fence(Writer writer, long version) {}

    /** The outcome of a {@link Call}. */
    sealed interface Completion {
        NameTask task();

        /** The request has a result or a problem, which {@code continuation} handles. */
        record Returned(NameTask task, Runnable continuation) implements Completion {}

        /** The right to write was lost. */
        record Fenced(NameTask task, IOException cause) implements Completion {}
    }
}
