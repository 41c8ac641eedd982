package io.headgate.replica;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.just;
import static io.headgate.property.Generators.oneOf;

import io.headgate.property.Generator;
import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.simulation.Call;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.FaultKind;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Terms;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.Operation;
import io.headgate.store.Response;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A counter whose members run two releases: every second member starts with a release that supports only format 0.
 * Members are upgraded one by one, and rolled back while an operator holds the format. The counter's invariants must
 * hold throughout, an older member must never receive or be left with data that it cannot read, and the format must
 * rise once all members are upgraded.
 */
public final class UpgradeScenario extends ClusterScenario<UpgradeScenario.Step, Long> {
    private static final String MIXED = "members of two releases have applied the same slot";
    private static final String WENT_BACK = "a member goes back to the release before";
    private static final String TOO_LATE = "somebody wants to hold the format when it has risen";

    private static final Bytes KEY = Bytes.of("counter");
    private static final int OLD = 0;

    /** What clients do. */
    sealed interface Step {
        record Add(int delta) implements Step {}

        record Read() implements Step {}

        /** A machine gets another release. */
        record Install(int node, boolean isOld) implements Step {}

        record Hold() implements Step {}

        /** The format may rise, and all machines get today's release. */
        record Finish() implements Step {}
    }

    /** Whether somebody was told that the format is held: then, and only then, members go back. */
    private boolean isHeld;

    /** Whether anybody may have ended that. Nobody holds it anew: what was asked for before may still be done. */
    private boolean isFinishing;

    /** For campaigns. */
    public UpgradeScenario() {}

    @Override
    public Terms terms() {
        Set<FaultKind> faults = EnumSet.allOf(FaultKind.class);
        // Only a cluster that is there as a whole goes on to another format.
        faults.removeIf(FaultKind::corrupts);
        return Terms.nodes(3, 4)
                .clients(4)
                .operations(300)
                .syncDelay(Duration.ofMillis(4))
                .safety(Duration.ofSeconds(10))
                .liveness(Duration.ofSeconds(40))
                .faults(faults)
                .core(nodes -> nodes);
    }

    @Override
    public Node<ClusterMessage> node(NodeEnvironment<ClusterMessage> environment) {
        Machines machines = machines(environment.nodes());
        if (environment.self() % 2 == 1 && !machines.hasStarted(environment.self())) {
            machines.install(environment.self(), OLD);
        }
        return super.node(environment);
    }

    @Override
    boolean mayHoldFormat() {
        return false;
    }

    @Override
    public Generator<Step> operations() {
        Generator<Step> add = integers(1, 9).map(Step.Add::new);
        Generator<Step> read = just(new Step.Read());
        Generator<Step> install =
                integers(0, 3).flatMap(node -> booleans(0.5).map(isOld -> new Step.Install(node, isOld)));
        Generator<Step> hold = just(new Step.Hold());
        Generator<Step> rare =
                oneOf(install, install, install, install, install, hold, hold, hold, just(new Step.Finish()));
        return oneOf(add, read, add, read, add, rare);
    }

    @Override
    public List<Step> demandedOperations() {
        return List.of(new Step.Finish(), new Step.Add(1), new Step.Read());
    }

    @Override
    public Client<ClusterMessage, Step> client(ClientEnvironment<ClusterMessage, Long> environment) {
        return new Operator(environment, machines(environment.nodes()));
    }

    private final class Operator extends TransactionClient<Step, Long> {
        private final Machines machines;

        Operator(ClientEnvironment<ClusterMessage, Long> environment, Machines machines) {
            super(environment);
            this.machines = machines;
        }

        @Override
        public void invoke(Step step) {
            switch (step) {
                case Step.Add(var delta) ->
                    transact(new Addition(IsolationLevel.SERIALIZABLE, KEY, delta, environment::returned));
                case Step.Read() -> read();
                case Step.Install(var node, var isOld) -> install(node % environment.nodes(), isOld);
                case Step.Hold() -> hold();
                case Step.Finish() -> finish();
            }
        }

        private void read() {
            askAny(new Ask.ReadLatest(Operation.Range.of(KeyRange.of(KEY))), result -> {
                switch (result) {
                    case Result.Got(var _, Response.Ranged(var found, var _, var _)) ->
                        environment.returned(
                                found.isEmpty()
                                        ? 0
                                        : Long.parseLong(
                                                found.getFirst().value().text()));
                    case Result.Failed(var _, var why) -> environment.failed(why);
                    default -> throw new IllegalStateException(result.toString());
                }
            });
        }

        private void install(int node, boolean isOld) {
            if (isOld && (!isHeld || isFinishing)) {
                environment.failed("the way back is not open for sure");
                return;
            }
            environment.probes().sometimes(isOld && machines.installed(node) != OLD, WENT_BACK);
            machines.install(node, isOld ? OLD : ClusterFormats.NEWEST);
            environment.send(node, new ClusterMessage.Restart());
            environment.returned(0L);
        }

        /** As {@code headgate store format hold} does it: whoever has written the key looks at the format there. */
        private void hold() {
            askAny(submit(Operation.Put.of(RunningMember.FORMAT_HOLD, Bytes.of("me"))), written -> {
                if (!(written instanceof Result.Got)) {
                    environment.failed(written.toString());
                    return;
                }
                ask(thisMember(), new Ask.Format(), told -> {
                    if (told instanceof Result.Format(var format)) {
                        environment.probes().sometimes(format > 0, TOO_LATE);
                        isHeld |= format == 0;
                        environment.returned(0L);
                    } else {
                        environment.failed(told.toString());
                    }
                });
            });
        }

        private void finish() {
            for (int node = 0; node < environment.nodes(); node++) {
                machines.install(node, ClusterFormats.NEWEST);
                environment.send(node, new ClusterMessage.Restart());
            }
            isFinishing = true;
            askAny(
                    submit(new Operation.DeleteRange(KeyRange.of(RunningMember.FORMAT_HOLD), /* previous= */ false)),
                    result -> {
                        if (result instanceof Result.Got) {
                            environment.returned(0L);
                        } else {
                            environment.failed(result.toString());
                        }
                    });
        }

        private static Ask submit(Operation operation) {
            return new Ask.Submit(new Command.Execute(operation));
        }
    }

    @Override
    void turned(int node, Replica.View view, Probes probes) {
        super.turned(node, view, probes);
        Machines machines = machines(0);
        probes.sometimes(view.appliedSlot() > 1 && machines.runsTwoReleases(), MIXED);
    }

    @Override
    public void demands(Cluster<ClusterMessage> cluster, Demands demands) {
        super.demands(cluster, demands);
        demands.eventually(
                "the format rises when all members know it and nobody holds it",
                () -> members(cluster).stream()
                        .allMatch(node -> node instanceof SimulatedMember member
                                && member.seenView() != null
                                && member.seenView().format() == ClusterFormats.NEWEST));
    }

    @Override
    public void judge(List<Call<Step, Long>> history, Probes probes) {
        CounterHistory.judge(
                history,
                step -> step instanceof Step.Read,
                step -> step instanceof Step.Add(var delta) ? OptionalLong.of(delta) : OptionalLong.empty(),
                probes);
    }

    @Override
    public List<String> situations() {
        return List.of(MIXED, WENT_BACK, TOO_LATE);
    }
}
