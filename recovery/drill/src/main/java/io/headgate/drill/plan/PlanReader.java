package io.headgate.drill.plan;

import io.headgate.base.ErrorText;
import io.headgate.configuration.read.AddressReader;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.failover.DataStoreSpec;
import io.headgate.pki.TrustedCas;
import io.headgate.probe.CanarySpec;
import io.headgate.probe.Journey;
import io.headgate.sandbox.model.ApplicationSpec;
import io.headgate.sandbox.model.StubResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates drill plans. Like the configuration reader, it reports all problems at once, each with its
 * position. It opens no other file and makes no network request. {@code drill.schema.json} describes the same format
 * for editors.
 */
public final class PlanReader {
    /** A plan is written by hand. */
    private static final int MOST_BYTES = 1 << 20;

    private static final IntRange PEAK = new IntRange(1, 1_000_000_000);

    /** Names of files are taken from there. */
    private final Path folder;

    private PlanReader(Path folder) {
        this.folder = folder;
    }

    /** Reads a file. */
    public static PlanResult read(Path file) {
        try {
            if (Files.isRegularFile(file) && Files.size(file) > MOST_BYTES) {
                return unreadable(file, Files.size(file) + " bytes (expected: at most " + MOST_BYTES + ")");
            }
            return read(file.toString(), TextFile.read(file), folderOf(file));
        } catch (IOException e) {
            return unreadable(
                    file, "cannot read the plan: " + ErrorText.of(file, e) + ". headgate drill new generates one.");
        }
    }

    private static Path folderOf(Path file) {
        Path folder = file.toAbsolutePath().normalize().getParent();
        return folder == null ? Path.of("").toAbsolutePath() : folder;
    }

    private static PlanResult unreadable(Path file, String why) {
        var problem = new ConfigProblem(
                ConfigProblem.Severity.ERROR, Kind.FILE, SourcePosition.wholeFile(file.toString()), "", why, List.of());
        return new PlanResult.Invalid(List.of(problem));
    }

    /**
     * Reads a text.
     *
     * @param name what problems call the file; the plan is called so, too, unless it says otherwise
     * @param folder where names of files are taken from
     */
    public static PlanResult read(String name, String text, Path folder) {
        var problems = new ProblemCollector();
        YamlNode root = YamlReader.read(name, text, problems);
        DrillPlan plan = root == null
                ? null
                : new YamlValue(root, "", problems).object(top -> new PlanReader(folder).plan(top, name, problems));
        return plan == null || problems.refused()
                ? new PlanResult.Invalid(problems.sorted())
                : new PlanResult.Valid(plan, text, problems.sorted());
    }

    private @Nullable DrillPlan plan(YamlSection top, String file, ProblemCollector problems) {
        String name = top.read("name", usualName(file), PlanValues::name);
        String from = top.require("from", PlanValues::name);
        String to = top.require("to", PlanValues::name);
        if (from != null && from.equals(to)) {
            top.conflict("to", to + " (expected: a site other than the one in from)");
        }
        Path configuration = top.read("configuration", value -> PlanValues.path(value, folder));
        Path authority = top.read(
                "ca",
                TrustedCas.SYSTEM,
                value -> value.isWord("system") ? TrustedCas.SYSTEM : PlanValues.path(value, folder));
        List<InetSocketAddress> nameServers = top.list("name-servers", AddressReader::bind);
        SequencedMap<String, SitePlan> sites = PlanValues.map(top.find("sites"), RehearsalReader::site);
        SequencedMap<String, Path> secrets =
                PlanValues.map(top.find("secrets"), entry -> PlanValues.path(entry.value(), folder));
        SequencedMap<String, Journey> journeys =
                PlanValues.map(top.find("journeys"), entry -> JourneyReader.journey(entry, secrets.keySet()));
        SequencedMap<String, DataStoreSpec> stores =
                PlanValues.map(top.find("stores"), new DataStoreSpecReader(folder)::read);
        SequencedMap<String, VersionSource> versions = PlanValues.map(top.find("versions"), JourneyReader::version);
        var rehearsal = new RehearsalReader(folder);
        SequencedMap<String, ApplicationSpec> applications =
                PlanValues.map(top.find("applications"), rehearsal::application);
        List<StubResponse> answers = top.list("answers", RehearsalReader::answer);
        var journeyNames = new DeclaredNames("journey", named(top, "journeys"));
        var storeNames = new DeclaredNames("data store", named(top, "stores"));
        var stepNames = new DeclaredNames("step", named(top, "steps"));
        var variables =
                new SiteVariables(Objects.requireNonNullElse(from, ""), Objects.requireNonNullElse(to, ""), sites);
        var reader = new StepReader(stepNames, journeyNames, storeNames, variables);
        List<ProtectedService> services =
                List.copyOf(PlanValues.map(top.find("services"), entry -> service(entry, journeyNames))
                        .values());
        int mostPercent = top.percent("blast-radius", 100);
        List<Named> written = named(top, "steps");
        if (written.isEmpty()) {
            top.require("steps", value -> value.<Object>wrong("at least one step"));
        }
        List<RunbookStep> steps = StepGraph.read(written, reader, mostPercent, fenced(stores));
        // The second reading can only add problems with the other site's variables.
        var reversed = new StepReader(stepNames, journeyNames, storeNames, variables.reversed());
        List<RunbookStep> failbackSteps =
                problems.refused() ? steps : StepGraph.read(written, reversed, mostPercent, fenced(stores));
        boolean rehearsesSteps = top.flag("rehearse-steps", /* otherwise= */ false);
        List<RunGuard> guards = top.list("guards", value -> guard(value, reader));
        List<TimeWindow> blackouts = top.list("blackouts", CalendarReader::hours);
        PracticeSchedule practice = top.read("practice", CalendarReader::practice);
        journeyNames.warnOfUnused();
        storeNames.warnOfUnused();
        if (from == null || to == null) {
            return null;
        }
        var plan = new DrillPlan(
                name,
                from,
                to,
                configuration,
                sites,
                services,
                authority,
                nameServers,
                secrets,
                journeys,
                stores,
                versions,
                List.copyOf(applications.values()),
                answers,
                steps,
                failbackSteps,
                rehearsesSteps,
                guards,
                mostPercent,
                blackouts,
                practice);
        YamlValue writtenGuards = top.find("guards");
        new HardcodedHostCheck(plan)
                .check(written, writtenGuards == null || guards.isEmpty() ? List.of() : writtenGuards.items());
        return plan;
    }

    /** Of {@code plans/shop.yaml} that is {@code shop}. */
    private static String usualName(String file) {
        Path last = Path.of(file).getFileName();
        String name = (last == null ? file : last.toString()).replaceFirst("\\.ya?ml$", "");
        return name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}") ? name : "plan";
    }

    /** Data stores that take writes wherever they are asked to; the others agree on each write. */
    private static Set<String> fenced(SequencedMap<String, DataStoreSpec> stores) {
        return stores.entrySet().stream()
                .filter(store -> !(store.getValue() instanceof DataStoreSpec.Headgate))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    static List<Named> named(YamlSection top, String key) {
        YamlValue value = top.find(key);
        return value == null || !value.isMapping() ? List.of() : value.named();
    }

    private static @Nullable ProtectedService service(Named entry, DeclaredNames journeys) {
        return entry.value().object(section -> {
            List<String> hosts = section.list("hosts", PlanValues::any);
            List<String> its = section.read("journeys", List.<String>of(), journeys::referEach);
            Duration recoveryTime = section.duration("rto", Duration.ofMinutes(15), PlanValues.TIME);
            Duration recoveryPoint = section.duration("rpo", Duration.ofMinutes(1), PlanValues.TIME);
            Integer peak = section.read("peak", value -> value.integer(PEAK));
            CanarySpec canary = section.read("canary", value -> JourneyReader.canary(value, entry.name()));
            return new ProtectedService(
                    entry.name(), hosts, its, recoveryTime, recoveryPoint, peak == null ? 0 : peak, canary);
        });
    }

    private static @Nullable RunGuard guard(YamlValue value, StepReader reader) {
        return value.object(section -> {
            Duration patience = section.duration("patience", Duration.ofSeconds(30), PlanValues.TIME);
            StepCondition gate = reader.gate(section);
            return gate.isOpen()
                    ? value.<RunGuard>wrong("at least one of journeys, lag and command")
                    : new RunGuard(gate, patience);
        });
    }
}
