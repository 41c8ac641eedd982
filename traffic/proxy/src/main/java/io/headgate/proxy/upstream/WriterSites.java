package io.headgate.proxy.upstream;

import java.util.Map;

/** The recorded writer's site of each data store. Thread-safe; shared by all workers. */
public final class WriterSites {
    /** Written by any thread, read by the workers. */
    private volatile Map<String, String> recorded = Map.of();

    public void record(Map<String, String> siteByDataStore) {
        recorded = Map.copyOf(siteByDataStore);
    }

    public Map<String, String> recorded() {
        return recorded;
    }
}
