package io.headgate.node;

import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.member.MemberAdmin;
import io.headgate.telemetry.EventLog;
import java.nio.file.Path;

/**
 * Applies the configuration of a witness: a node that is a store member and serves no traffic, and so has only its
 * local file. Confined to one thread at a time.
 */
public final class WitnessNode {
    private final NodeConfigWatcher nodeConfig;
    private final MemberAdmin admin;
    private final ConfigProblemLogger problemLogger;
    private long revision = 1;

    public WitnessNode(NodeConfigWatcher nodeConfig, Path file, MemberAdmin admin, EventLog events) {
        this.nodeConfig = nodeConfig;
        this.admin = admin;
        problemLogger = new ConfigProblemLogger(file, events);
    }

    public void load() {
        if (nodeConfig.load(admin, problemLogger, revision)) {
            problemLogger.accepted();
            revision++;
            problemLogger.applied(revision);
        }
    }

    public void loadIfChanged() {
        if (nodeConfig.hasChanged()) {
            load();
        }
    }
}
