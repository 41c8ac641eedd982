package io.headgate.bench.overload;

import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;

/** A proxy under overload, with two workers and the routes that {@link RequestPlan} uses. */
sealed interface OverloadSubject extends BenchSubject permits OverloadHeadgate, OverloadNginx, OverloadHaproxy {

    boolean hasHttp3() throws IOException, InterruptedException;

    /** Writes the configuration, and returns the command that serves it. */
    ServerLaunch configure(OverloadSite site) throws IOException, InterruptedException;

    /** Makes the running subject reload its configuration, without waiting for it. */
    void reload(OverloadSite site, long pid) throws IOException, InterruptedException;

    @Override
    default int warmUpSeconds() {
        return 3;
    }

    @Override
    default boolean isPeer() {
        return !(this instanceof OverloadHeadgate);
    }
}
