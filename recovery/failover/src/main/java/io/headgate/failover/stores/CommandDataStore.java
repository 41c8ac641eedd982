package io.headgate.failover.stores;

import io.headgate.failover.ActionResult;
import io.headgate.failover.CommandHost;
import io.headgate.failover.CopyDirectories;
import io.headgate.failover.CopyEstimate;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.CopyProgress;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ExternalProgram;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.StoreCommandAction;
import io.headgate.failover.TetheredProcess;
import io.headgate.failover.postgres.PostgresCopy;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A {@link DataStore} of any kind that is operated through user-defined commands. {@link StoreCommandAction} documents
 * their inputs and outputs.
 */
final class CommandDataStore implements DataStore {
    private final String name;
    private final DataStoreSpec.Commands spec;
    private final FailoverLedger epochs;

    CommandDataStore(String name, DataStoreSpec.Commands spec, FailoverLedger epochs) {
        this.name = name;
        this.spec = spec;
        this.epochs = epochs;
    }

    /** The lines {@code name=value} of an answer. */
    private record Answer(String output) {
        String value(String of) {
            return output.lines()
                    .filter(line -> line.startsWith(of + "="))
                    .map(line -> line.substring(of.length() + 1).strip())
                    .findFirst()
                    .orElse("");
        }

        long number(String of, long otherwise) {
            String value = value(of);
            try {
                return value.isEmpty() ? otherwise : Long.parseLong(value);
            } catch (NumberFormatException _) {
                throw new DataStoreException(
                        Kind.SETUP, "the command printed " + of + "=" + value + " (expected: an integer)");
            }
        }

        @Nullable
        ReplicationPosition position() {
            String text = value("position");
            return text.isEmpty() ? null : new ReplicationPosition(text);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> sites() {
        return spec.sites();
    }

    @Override
    public boolean isGuarded() {
        return spec.isGuarded();
    }

    @Override
    public long epoch() {
        return epochs.known().writer().epoch();
    }

    private ExternalProgram program(StoreCommandAction action, String site, Map<String, String> more) {
        if (!spec.sites().contains(site)) {
            throw DataStoreSpec.unknown(site, spec.sites());
        }
        List<String> words = spec.commands().get(action);
        if (words == null) {
            throw new DataStoreException(
                    Kind.SETUP,
                    name + ": no " + action.word() + " command is configured. Add one under commands in the plan.");
        }
        var environment = new LinkedHashMap<>(more);
        environment.put("HEADGATE_STORE", name);
        environment.put("HEADGATE_ACTION", action.word());
        environment.put("HEADGATE_SITE", site);
        Duration limit = spec.limits().getOrDefault(action, DataStoreSpec.Commands.LIMIT);
        return new ExternalProgram(name + ": " + action.word() + " " + site, words, environment, "", limit, _ -> {});
    }

    private Answer ask(StoreCommandAction action, String site, Map<String, String> more) {
        return new Answer(program(action, site, more).succeed().output());
    }

    private ActionResult act(StoreCommandAction action, String site, Map<String, String> more) {
        Answer answer = ask(action, site, more);
        String said = answer.value("said");
        return new ActionResult(
                answer.value("was-done").equals("true"),
                answer.position(),
                said.isEmpty() ? site + ": " + action.word() + " succeeded" : said,
                new LinkedHashMap<>());
    }

    private static Map<String, String> epoch(long epoch) {
        return Map.of("HEADGATE_EPOCH", String.valueOf(epoch));
    }

    @Override
    public ReplicationStatus standing(String site) {
        Answer answer;
        try {
            answer = ask(StoreCommandAction.STANDING, site, Map.of());
        } catch (DataStoreException e) {
            return new ReplicationStatus(site, Role.UNREACHABLE, null, null, 0, String.valueOf(e.getMessage()));
        }
        long bytes = answer.number("lag-bytes", -1);
        long seconds = answer.number("lag-seconds", -1);
        return new ReplicationStatus(
                site,
                role(answer.value("role")),
                answer.position(),
                bytes < 0 && seconds < 0
                        ? null
                        : new ReplicationStatus.Lag(Math.max(0, bytes), Duration.ofSeconds(Math.max(0, seconds))),
                answer.number("timeline", 0),
                answer.value("said").isEmpty() ? site + " is " + answer.value("role") : answer.value("said"));
    }

    private Role role(String word) {
        for (Role role : Role.values()) {
            if (role.name().toLowerCase(Locale.ROOT).equals(word)) {
                return role;
            }
        }
        String known = Arrays.stream(Role.values())
                .map(role -> role.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(", "));
        throw new DataStoreException(
                Kind.SETUP, name + ": the standing command printed role=" + word + " (expected: " + known + ")");
    }

    @Override
    public List<ReadinessFinding> findings(String from, String to) {
        var findings = new ArrayList<ReadinessFinding>();
        ReplicationStatus standing = standing(to);
        if (standing.role() != Role.STANDBY) {
            findings.add(finding(Severity.CRITICAL, "not-a-standby " + standing.said()));
        }
        if (spec.commands().containsKey(StoreCommandAction.FINDINGS)) {
            String output = ask(StoreCommandAction.FINDINGS, from, Map.of("HEADGATE_TO", to))
                    .output();
            output.lines().forEach(line -> {
                for (Severity severity : Severity.values()) {
                    String begin = severity.name().toLowerCase(Locale.ROOT) + "=";
                    if (line.startsWith(begin)) {
                        findings.add(finding(severity, line.substring(begin.length())));
                    }
                }
            });
        }
        findings.sort(Comparator.comparing(ReadinessFinding::severity).reversed());
        return List.copyOf(findings);
    }

    private ReadinessFinding finding(Severity severity, String said) {
        String[] parts = said.split(" ", 2);
        return new ReadinessFinding(
                parts[0],
                severity,
                "stores." + name,
                parts.length > 1 ? parts[1] : parts[0],
                "see the message from the store's command",
                new LinkedHashMap<>());
    }

    @Override
    public ActionResult fence(String site, long epoch) {
        epochs.decide(writer -> writer.fenced(site, epoch));
        return act(StoreCommandAction.FENCE, site, epoch(epoch));
    }

    @Override
    public ActionResult unfence(String site, long epoch) {
        return makeWriter(StoreCommandAction.UNFENCE, site, epoch);
    }

    @Override
    public ActionResult await(String site, ReplicationPosition position, Duration patience) {
        return act(
                StoreCommandAction.AWAIT,
                site,
                Map.of("HEADGATE_POSITION", position.text(), "HEADGATE_SECONDS", String.valueOf(patience.toSeconds())));
    }

    @Override
    public ActionResult promote(String site, long epoch) {
        return makeWriter(StoreCommandAction.PROMOTE, site, epoch);
    }

    private ActionResult makeWriter(StoreCommandAction action, String site, long epoch) {
        epochs.beginPromotion(site, epoch, /* since= */ null);
        ActionResult result;
        try {
            result = act(action, site, epoch(epoch));
        } catch (DataStoreException e) {
            // After a fence that failed, the site may never have stopped accepting writes.
            if (standing(site).role() == ReplicationStatus.Role.PRIMARY) {
                epochs.endPromotion(site);
            }
            throw e;
        }
        epochs.endPromotion(site);
        return result;
    }

    @Override
    public boolean hasTakenWrites(String site, ReplicationPosition since) {
        return !spec.commands().containsKey(StoreCommandAction.WRITES)
                || !ask(StoreCommandAction.WRITES, site, Map.of("HEADGATE_POSITION", since.text()))
                        .value("writes")
                        .equals("false");
    }

    @Override
    public ActionResult rejoin(String site, String primary) {
        return act(StoreCommandAction.REJOIN, site, Map.of("HEADGATE_PRIMARY", primary));
    }

    @Override
    public CopyEstimate estimate(String site, Path folder) {
        Answer answer = ask(StoreCommandAction.ESTIMATE, site, Map.of("HEADGATE_FOLDER", folder.toString()));
        CopyEstimate guess = PostgresCopy.estimate(epochs, answer.number("bytes", 0), folder);
        long seconds = answer.number("seconds", -1);
        return seconds < 0
                ? guess
                : new CopyEstimate(
                        guess.bytes(), guess.freeBytes(), Duration.ofSeconds(seconds), /* isMeasured= */ true);
    }

    @Override
    public DataStoreCopy fork(String site, CopyPlacement place, Consumer<CopyProgress> progress) {
        Path folder = new CopyDirectories(name, place.folder()).make(CommandHost.here());
        try {
            ExternalProgram asked = program(
                    StoreCommandAction.FORK,
                    site,
                    Map.of(
                            "HEADGATE_FOLDER",
                            folder.toString(),
                            "HEADGATE_ADDRESS",
                            place.address(),
                            "HEADGATE_PORT",
                            String.valueOf(place.port())));
            var words = new ArrayList<>(place.within());
            words.addAll(asked.words());
            var server = new TetheredProcess(new ExternalProgram(
                    asked.what(), words, asked.environment(), asked.input(), asked.limit(), asked.heard()));
            try {
                String address = server.answer("address=", asked.limit());
                return new ServedFork(folder, server, address);
            } catch (RuntimeException e) {
                server.close();
                throw e;
            }
        } catch (RuntimeException e) {
            CopyDirectories.remove(folder, CommandHost.here());
            throw e;
        }
    }

    @Override
    public List<String> sweep(Path folder) {
        return new CopyDirectories(name, folder).sweep(copy -> CopyDirectories.remove(copy, CommandHost.here()));
    }

    @Override
    public void close() {
        // Each command ends by itself.
    }

    private record ServedFork(Path folder, TetheredProcess server, String address) implements DataStoreCopy {
        @Override
        public ReplicationPosition position() {
            return new ReplicationPosition("copied");
        }

        @Override
        public SequencedMap<String, String> environment() {
            return new LinkedHashMap<>();
        }

        @Override
        public List<String> differences() {
            return List.of();
        }

        @Override
        public void close() {
            server.close();
            CopyDirectories.remove(folder, CommandHost.here());
        }
    }
}
