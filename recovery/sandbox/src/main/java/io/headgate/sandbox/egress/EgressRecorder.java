package io.headgate.sandbox.egress;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Records the calls and DNS queries that reach the egress stub. Guarded by this object's lock. */
final class EgressRecorder {
    /** What an application that calls in a loop may have kept; people read some dozen. */
    private static final int MAX_CALLS = 10_000;

    private static final int MAX_QUESTIONS = 10_000;

    private final List<Entry> entries = new ArrayList<>();
    private final Set<ObservedDnsQuery> questions = new LinkedHashSet<>();
    private long unlisted;

    /** A call of which more may become known. */
    final class Entry {
        private EgressCall call;

        private Entry(EgressCall call) {
            this.call = call;
        }

        void become(EgressCall fuller) {
            synchronized (EgressRecorder.this) {
                call = fuller;
            }
        }
    }

    synchronized Entry begin(EgressCall call) {
        var entry = new Entry(call);
        if (entries.size() < MAX_CALLS) {
            entries.add(entry);
        } else {
            unlisted++;
        }
        return entry;
    }

    /** Each question counts once. */
    synchronized void ask(ObservedDnsQuery question) {
        if (questions.size() < MAX_QUESTIONS) {
            questions.add(question);
        } else if (!questions.contains(question)) {
            unlisted++;
        }
    }

    /** With what the kernel has counted. */
    synchronized EgressLog sightings(List<EgressCall> datagrams, List<InetSocketAddress> silent) {
        List<EgressCall> calls = new ArrayList<>();
        entries.forEach(entry -> calls.add(entry.call));
        calls.addAll(datagrams);
        return new EgressLog(calls, List.copyOf(questions), silent, unlisted);
    }
}
