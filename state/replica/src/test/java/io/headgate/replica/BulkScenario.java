package io.headgate.replica;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.just;
import static io.headgate.property.Generators.oneOf;

import io.headgate.events.EventCommand;
import io.headgate.events.EventPosition;
import io.headgate.events.PublicationOutcome;
import io.headgate.log.LogSettings;
import io.headgate.property.Generator;
import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.FaultKind;
import io.headgate.simulation.Terms;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.KeyRange;
import io.headgate.store.Operation;
import io.headgate.store.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Loads and purges hundreds of KiB of keys and events, so that trees have branches and overflow pages, page files grow
 * and shrink, and corruption is likely to hit a page in use. A read must be current, and equal on all members at the
 * same revision.
 */
public class BulkScenario extends ClusterScenario<BulkScenario.Step, Long> {
    private static final String PUBLISHES = "events are accepted";

    private static final int GROUPS = 3;
    private static final int KEYS_PER_LOAD = 16;
    private static final int MAX_VALUE_BYTES = 12_000;

    /** An operation on one group of keys. */
    sealed interface Step {
        record Load(int group) implements Step {}

        record Scan(int group) implements Step {}

        /** Frees the earlier events, and appends some. */
        record Publish() implements Step {}

        /** Deletes all keys, and compacts the history. */
        record Purge() implements Step {}

        /** Corrupts values in the page file of node 0. */
        record Damage() implements Step {}
    }

    /** One member's pages are damaged again and again. All machines are healed, and that member has to catch up. */
    public static final class WithDamage extends BulkScenario {
        /** For campaigns. */
        public WithDamage() {}

        @Override
        public Terms terms() {
            Set<FaultKind> faults = EnumSet.allOf(FaultKind.class);
            faults.removeIf(FaultKind::corrupts);
            return super.terms().faults(faults).core(nodes -> nodes).liveness(Duration.ofSeconds(40));
        }

        @Override
        public Generator<Step> operations() {
            return oneOf(super.operations(), super.operations(), just(new Step.Damage()));
        }

        @Override
        public List<String> situations() {
            List<String> situations = new ArrayList<>(super.situations());
            situations.add(SimulatedMember.REPAIRS);
            return situations;
        }
    }

    private record ScanAt(int group, long revision) {}

    private final Map<ScanAt, Response> scans = new HashMap<>();
    private final Set<EventPosition> positions = new HashSet<>();
    private long acknowledgedRevision;

    /** For campaigns. */
    public BulkScenario() {}

    /** Returns a value. Values differ only in their length. */
    static byte[] filler(int length) {
        byte[] value = new byte[length];
        Arrays.fill(value, (byte) 'v');
        return value;
    }

    @Override
    ReplicaSettings settings() {
        return new ReplicaSettings(
                SETTINGS.consensus(),
                new LogSettings(256 << 10),
                SETTINGS.requestTimeout(),
                SETTINGS.repeatAfter(),
                /* checkpointBytes= */ 32 << 10,
                SETTINGS.quotaBytes());
    }

    @Override
    public Terms terms() {
        return super.terms().operations(40);
    }

    @Override
    public Generator<Step> operations() {
        Generator<Step> load = integers(0, GROUPS - 1).map(Step.Load::new);
        Generator<Step> scan = integers(0, GROUPS - 1).map(Step.Scan::new);
        return oneOf(load, load, load, just(new Step.Publish()), scan, scan, just(new Step.Purge()));
    }

    @Override
    public List<Step> demandedOperations() {
        return List.of(new Step.Scan(0), new Step.Purge());
    }

    @Override
    public Client<ClusterMessage, Step> client(ClientEnvironment<ClusterMessage, Long> environment) {
        return new BulkClient(environment);
    }

    @Override
    public List<String> situations() {
        List<String> situations = new ArrayList<>(super.situations());
        situations.add(SimulatedMember.SHRINKS);
        situations.add(PUBLISHES);
        return situations;
    }

    private final class BulkClient extends ClusterClient<Step, Long> {
        BulkClient(ClientEnvironment<ClusterMessage, Long> environment) {
            super(environment);
        }

        @Override
        public void invoke(Step step) {
            switch (step) {
                case Step.Load(var group) -> load(group, KEYS_PER_LOAD);
                case Step.Scan(var group) -> scan(group);
                case Step.Publish() ->
                    submit(
                            EventSamples.CONFIGURE,
                            _ -> submit(new EventCommand.Reclaim(), _ -> append(KEYS_PER_LOAD / 2)));
                case Step.Damage() -> {
                    environment.send(0, new ClusterMessage.PagesDamaged());
                    environment.returned(0L);
                }
                case Step.Purge() ->
                    submit(
                            new Command.Execute(new Operation.DeleteRange(KeyRange.ALL, /* previous= */ false)),
                            deleted -> submit(
                                    new Command.Compact(deleted.revision()),
                                    compacted -> environment.returned(compacted.revision())));
            }
        }

        private void load(int group, int left) {
            Bytes key = Bytes.of(group + "/" + environment.random().nextInt(4 * KEYS_PER_LOAD));
            byte[] value = filler(environment.random().nextInt(MAX_VALUE_BYTES));
            submit(new Command.Execute(Operation.Put.of(key, Bytes.wrap(value))), written -> {
                if (left == 1) {
                    environment.returned(written.revision());
                } else {
                    load(group, left - 1);
                }
            });
        }

        private void append(int left) {
            submit(EventSamples.append(filler(environment.random().nextInt(MAX_VALUE_BYTES))), outcomes -> {
                var accepted = (PublicationOutcome.Accepted) ((List<?>) outcomes).getFirst();
                boolean isNew = positions.add(accepted.receipts().getFirst().position());
                environment.probes().always(isNew, "no two accepted events have the same position");
                environment.probes().sometimes(left == 1, PUBLISHES);
                if (left == 1) {
                    environment.returned(0L);
                } else {
                    append(left - 1);
                }
            });
        }

        private void submit(EventCommand<?> command, Consumer<Object> next) {
            askAny(new Ask.SubmitEvents(command), result -> {
                switch (result) {
                    case Result.Applied(var applied) -> next.accept(applied);
                    case Result.Failed failed -> fail(failed);
                    default -> throw new IllegalStateException(result.toString());
                }
            });
        }

        private void scan(int group) {
            long oldest = acknowledgedRevision;
            request(new Ask.ReadLatest(Operation.Range.of(KeyRange.prefix(Bytes.of(group + "/")))), read -> {
                Response first = scans.putIfAbsent(new ScanAt(group, read.revision()), read.response());
                environment.probes().always(read.revision() >= oldest, "a read includes all acknowledged writes");
                environment
                        .probes()
                        .always(first == null || first.equals(read.response()), "reads at one revision are equal");
                environment.returned(read.revision());
            });
        }

        private void submit(Command command, Consumer<Result.Got> next) {
            request(new Ask.Submit(command), next);
        }

        private void request(Ask ask, Consumer<Result.Got> next) {
            askAny(ask, result -> {
                switch (result) {
                    case Result.Got got -> {
                        acknowledgedRevision = Math.max(acknowledgedRevision, got.revision());
                        next.accept(got);
                    }
                    case Result.Failed failed -> fail(failed);
                    default -> throw new IllegalStateException(result.toString());
                }
            });
        }
    }
}
