package io.headgate.bench.proxy;

import io.headgate.bench.harness.Turns;
import io.headgate.bench.load.TurnLoad;
import java.io.IOException;

/** What is put on a proxy: by this program, in short turns, or by a {@link LoadTool}. */
public sealed interface Load permits EagerRequests, PacedRequests, NewConnections, EchoedDatagrams, LoadTool {

    /** Its clients of the subject at that address. */
    TurnLoad open(String url, Workbench bench, long seed) throws IOException;

    /** Of a round with so many seconds for each subject. */
    default Turns turns(int seconds) {
        return Turns.shortOnes(seconds);
    }

    /** How many requests may be under way, begun but not completed, when a turn has ended. */
    default int inFlight() {
        return 0;
    }
}
