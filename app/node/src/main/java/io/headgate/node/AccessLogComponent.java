package io.headgate.node;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.AccessLogConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.node.accesslog.OpenLogs;
import io.headgate.node.status.AccessLogDestinationRow;
import io.headgate.node.status.AccessLogRow;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.route.ProxySnapshot;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens the access logs of each configuration, and directs the proxy's log lines to them. */
final class AccessLogComponent implements NodeComponent {
    private final Proxy proxy;
    private final TaskSupervisor tasks;
    /** Null until a configuration has a log. Written by the lifecycle methods, and read on any thread. */
    private volatile @Nullable OpenLogs logs;

    AccessLogComponent(Proxy proxy, TaskSupervisor tasks) {
        this.proxy = proxy;
        this.tasks = tasks;
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) throws IOException {
        AccessLogConfig wanted = next.accessLog();
        OpenLogs open = logs;
        if (open == null) {
            if (wanted == null) {
                return Change.NONE;
            }
            open = new OpenLogs(proxy, tasks);
            logs = open;
        }
        return open.prepare(wanted, snapshot.revision());
    }

    @Override
    public Change prepareOverlay(Configuration next, ProxySnapshot snapshot) {
        return Change.NONE;
    }

    /** Opens all log files again, after a rotation. Any thread; does not wait. */
    void reopen() {
        OpenLogs open = logs;
        if (open != null) {
            open.reopen();
        }
    }

    /** The signal of a rotation during the handover has gone to the old process. */
    @Override
    public void takeOver() {
        reopen();
    }

    /** From now on signals go to the new process. */
    @Override
    public void release() {
        OpenLogs open = logs;
        if (open != null) {
            open.followRotations();
        }
    }

    @Override
    public void maintain() {
        OpenLogs open = logs;
        if (open != null) {
            open.reportProblems();
        }
    }

    @Override
    public void report(StatusRows status) {
        OpenLogs open = logs;
        List<AccessLogDestinationRow> rows = open == null ? List.of() : open.status();
        status.put(
                AccessLogRow.RELATION, open == null || rows.isEmpty() ? null : new AccessLogRow(open.droppedLines()));
        status.putAll(AccessLogDestinationRow.RELATION, rows);
    }

    /** Writes all pending lines and closes the files. */
    @Override
    public void close() {
        OpenLogs open = logs;
        logs = null;
        if (open != null) {
            open.close();
        }
    }
}
