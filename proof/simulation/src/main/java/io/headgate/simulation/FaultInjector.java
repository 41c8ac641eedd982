package io.headgate.simulation;

import java.util.List;

/** Injects the faults of a plan, and ends them when the core is healed. Confined to one run. */
final class FaultInjector<M> {
    private final SimulatedWorld<M> world;
    private final List<SimulatedHost<M>> hosts;
    private final List<DiskTiming<M>> disks;
    private boolean isOver;

    FaultInjector(SimulatedWorld<M> world, List<SimulatedHost<M>> hosts, List<DiskTiming<M>> disks) {
        this.world = world;
        this.hosts = hosts;
        this.disks = disks;
    }

    void schedule(Fault fault) {
        at(fault.beginNanos(), () -> begin(fault));
    }

    private void at(long delayNanos, Runnable change) {
        world.schedule(
                ScheduledEvent.world("fault", () -> {
                    if (!isOver) {
                        change.run();
                    }
                }),
                delayNanos);
    }

    private void begin(Fault fault) {
        switch (fault) {
            case Fault.Crash crash -> crash(crash);
            case Fault.Pause(int node, var _, long duration) -> {
                SimulatedHost<M> host = hosts.get(node);
                tell(node, fault.words());
                world.pause(host);
                at(duration, () -> {
                    tell(node, "runs on");
                    world.resume(host);
                });
            }
            case Fault.Partition partition -> {
                tell(EventTrace.NOBODY, partition.words());
                world.network().begin(partition);
                at(partition.durationNanos(), () -> {
                    tell(EventTrace.NOBODY, partition.words() + " ends");
                    world.network().end(partition);
                });
            }
            case Fault.Link trouble -> {
                tell(EventTrace.NOBODY, trouble.words());
                world.network().begin(trouble);
                at(trouble.durationNanos(), () -> world.network().end(trouble));
            }
            case Fault.ClockRate(int node, var _, long duration, int ppm) -> {
                tell(node, fault.words());
                hosts.get(node).clock.setRate(world.nowNanos(), ppm);
                at(duration, () -> hosts.get(node).clock.setRate(world.nowNanos(), 0));
            }
            case Fault.ClockJump(int node, var _, int millis) -> {
                tell(node, fault.words());
                hosts.get(node).clock.jump(millis);
            }
            case Fault.Storage trouble -> {
                tell(trouble.node(), trouble.words());
                disks.get(trouble.node()).begin(trouble);
                at(trouble.durationNanos(), () -> {
                    tell(trouble.node(), trouble.kind().words() + " ends");
                    disks.get(trouble.node()).end(trouble);
                });
            }
            case Fault.Corruption corruption -> corrupt(corruption);
        }
    }

    private void crash(Fault.Crash crash) {
        SimulatedHost<M> host = hosts.get(crash.node());
        String lost = crash.loss() == 0 ? "" : disks.get(crash.node()).disk().failPower(CrashSurvival.of(crash.loss()));
        String how = crash.loss() == 0 ? "process killed" : "power fails" + (lost.isEmpty() ? "" : ", " + lost);
        if (host.isUp()) {
            world.stop(host, how);
            at(crash.downNanos(), () -> world.start(host));
        } else {
            tell(crash.node(), how + " while down");
        }
    }

    private void corrupt(Fault.Corruption corruption) {
        tell(corruption.node(), corruption.words());
        SimulatedDisk disk = disks.get(corruption.node()).disk();
        switch (corruption.kind()) {
            case BIT_ROT -> disk.rot(corruption.seed());
            case MISDIRECTED_WRITE -> disk.misdirectNext(corruption.seed());
            default -> throw new IllegalStateException("no corruption: " + corruption);
        }
    }

    /**
     * Ends all faults among the core and the clients. The other nodes stay as they are, or become as broken as the plan
     * says; none of it ends any more.
     */
    void heal(SimulationPlan<?> plan) {
        isOver = true;
        for (SimulatedHost<M> host : hosts) {
            boolean isNode = host.number < plan.nodes();
            if (isNode && !plan.core().contains(host.number)) {
                host.isAbandoned = true;
                continue;
            }
            host.pauses = Math.min(host.pauses, 1);
            world.resume(host);
            host.clock.setRate(world.nowNanos(), 0);
            if (isNode) {
                disks.get(host.number).heal();
                world.start(host);
            }
            hosts.stream()
                    .filter(other -> other.number >= plan.nodes() || plan.core().contains(other.number))
                    .forEach(other -> world.network().heal(host.number, other.number));
        }
        abandon(plan);
    }

    private void abandon(SimulationPlan<?> plan) {
        List<SimulatedHost<M>> outside =
                hosts.stream().filter(host -> host.isAbandoned).toList();
        for (int i = 0; i < outside.size(); i++) {
            SimulatedHost<M> host = outside.get(i);
            SimulationPlan.Fate fate = plan.outsiders().get(i);
            tell(host.number, "left " + fate.words());
            switch (fate) {
                case AS_IT_IS -> {}
                case DEAD -> {
                    if (host.isUp()) {
                        world.stop(host, "dies");
                    }
                }
                case CUT_OFF -> {
                    cutFrom(host);
                    cutTo(host);
                }
                case MUTE -> cutFrom(host);
                case DEAF -> cutTo(host);
            }
        }
    }

    private void cutFrom(SimulatedHost<M> host) {
        hosts.forEach(other -> world.network().cut(host.number, other.number));
    }

    private void cutTo(SimulatedHost<M> host) {
        hosts.forEach(other -> world.network().cut(other.number, host.number));
    }

    private void tell(int node, String what) {
        world.trace(TraceKind.FAULT, node, EventTrace.NOBODY, 0, what);
    }
}
