package io.headgate.bench.sizes;

import java.io.IOException;
import java.util.List;

/** Runs a Headgate server or command on an input of a given size and returns the cost. */
interface SizeTrial {

    /** The lines that it fills; several where they need the same servers. */
    List<SizeScenario> rows();

    /**
     * Ascending, four of them. What the first costs is what everybody pays; {@code --quick} leaves the last one out.
     */
    List<Integer> sizes();

    /** Measures one size, and leaves nothing running; a cost for each row, in their order. */
    List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException;
}
