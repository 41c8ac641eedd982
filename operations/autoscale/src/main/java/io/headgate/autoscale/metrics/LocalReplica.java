package io.headgate.autoscale.metrics;

import java.nio.file.Path;

/** Identifies a replica on this machine for usage measurement, by its cgroup or its process tree. */
public sealed interface LocalReplica {
    /**
     * In a control group of its own, as systemd gives one to each unit and a container engine to each container. Only
     * version 2 is read.
     *
     * @param folder such as {@code /sys/fs/cgroup/system.slice/api.service}
     */
    record Group(Path folder) implements LocalReplica {}

    /** As a process with all that descend from it. */
    record Processes(long pid) implements LocalReplica {}
}
