package io.headgate.server.simulation;

import io.headgate.history.Access;
import java.util.List;

/** A SQL-related message between clients and simulated nodes. */
sealed interface SqlMessage {
    /** Of a client: carry this out. Each has a greater id than those before, and a value that no other one writes. */
    record Run(long id, SqlRequest request, long value) implements SqlMessage {}

    /** What came of it. */
    record Ran(long id, Ending ending) implements SqlMessage {}

    /** How a transaction has ended. */
    sealed interface Ending {
        record Committed(List<Access> accesses) implements Ending {}

        /** Surely not done. */
        record Refused(String why) implements Ending {}

        record Unknown(String why) implements Ending {}
    }
}
