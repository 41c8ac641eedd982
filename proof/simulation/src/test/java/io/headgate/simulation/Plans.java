package io.headgate.simulation;

import java.util.ArrayList;
import java.util.List;

/** Builds hand-written plans: two nodes and a client for 100 ms, with no faults except those that a test adds. */
final class Plans {
    static final long MILLI = SimulatedTime.NANOS_PER_MILLI;

    private int nodes = 2;
    private long clockOrigin;
    private final List<Fault> faults = new ArrayList<>();
    private final List<SimulationPlan.Step<String>> steps = new ArrayList<>();
    private List<Integer> core = List.of();
    private List<SimulationPlan.Fate> outsiders = List.of();

    Plans nodes(int number) {
        nodes = number;
        return this;
    }

    Plans clockOrigin(long nanos) {
        clockOrigin = nanos;
        return this;
    }

    Plans fault(Fault fault) {
        faults.add(fault);
        return this;
    }

    Plans operation(long beginMillis, String operation) {
        steps.add(new SimulationPlan.Step<>(0, beginMillis * MILLI, operation));
        return this;
    }

    Plans core(List<Integer> members, SimulationPlan.Fate... others) {
        core = members;
        outsiders = List.of(others);
        return this;
    }

    SimulationPlan<String> plan() {
        return new SimulationPlan<>(nodes, 1, 100 * MILLI, 0, 0, 0, clockOrigin, 1, faults, steps, core, outsiders);
    }

    /** Runs the plan and gives all its events, a line each. */
    List<String> trace(ScriptedScenario scenario) {
        TraceRecorder recorder = new TraceRecorder();
        new SimulationRun<>(scenario, plan(), recorder).run();
        return recorder.entries().stream().map(TraceRecorder.Entry::toString).toList();
    }
}
