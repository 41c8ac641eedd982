package io.headgate.bench.proxy;

import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;

/**
 * The load that a scenario puts on a proxy, generated in short time slices by this program or by a {@link LoadTool}.
 */
public sealed interface ProxyLoad
        permits ClosedLoopRequests,
                GzipRequests,
                BearerRequests,
                BufferedUpload,
                FixedRateRequests,
                ConnectionPerRequestLoad,
                Http3StreamLoad,
                UdpEchoLoad,
                LoadTool {

    /** Its clients of the subject at that address. */
    SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException;

    /** Of a round with so many seconds for each subject. */
    default TimeSlices turns(int seconds) {
        return TimeSlices.shortOnes(seconds);
    }

    /** How many requests may be under way, begun but not completed, when a turn has ended. */
    default int inFlight() {
        return 0;
    }
}
