package io.headgate.sql.session;

import io.headgate.sql.activity.SessionRegistry;
import io.headgate.sql.session.locks.LockDirectory;
import io.headgate.sql.session.resources.CpuScheduler;
import io.headgate.sql.session.resources.QueryMemoryPool;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.SqlStorage;
import io.headgate.store.Store;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an engine that its sessions share.
 *
 * @param startMicros when the engine was created
 */
record NodeResources(
        @Nullable Store store,
        SqlStorage storage,
        VirtualTables virtualTables,
        SessionRegistry sessions,
        Supplier<LockDirectory> lockDirectories,
        CpuScheduler scheduler,
        QueryMemoryPool memory,
        SqlEnvironment environment,
        long startMicros) {}
