package io.headgate.simulation;

import io.headgate.disk.Disk;

/** The simulated {@link NodeEnvironment} of one node process. Confined to one run. */
final class SimulatedNodeEnvironment<M> extends HostEnvironment<M> implements NodeEnvironment<M> {
    private final Disk disk;

    SimulatedNodeEnvironment(SimulatedWorld<M> world, SimulatedHost<M> host, int nodes, Disk disk) {
        super(world, host, nodes);
        this.disk = disk;
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public void halt(String reason) {
        throw new HaltError(reason);
    }
}
