package io.headgate.cache.node;

import io.headgate.admin.AdminRoute;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Owns the node's record of purges. It must precede the cache in the list of components. */
public final class PurgeComponent implements NodeComponent {
    private @Nullable PurgeLog log;

    public PurgeComponent(NodeContext context) {}

    /** Returns the log, which the first call creates or restores. */
    public synchronized PurgeLog log() {
        if (log == null) {
            log = new PurgeLog();
        }
        return log;
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return new PurgeApi(this).routes();
    }
}
