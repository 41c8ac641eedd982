package io.headgate.node.api;

import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.rows;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.admin.OpenApi;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.config.NodeFile;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigMask;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.delivery.node.BacklogGuard;
import io.headgate.fleet.carry.CarriedFileNames;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeRow;
import io.headgate.fleet.membership.RolloutStatus;
import io.headgate.fleet.secrets.SecretRotation;
import io.headgate.rollout.impact.ChangeInspector;
import io.headgate.rollout.state.RolloutView;
import io.headgate.rollout.submit.ChangeSubmitter;
import io.headgate.rollout.submit.StagingOptions;
import io.headgate.rollout.submit.StagingOptions.Mode;
import io.headgate.rollout.submit.Submission;
import io.headgate.store.Store;
import io.headgate.telemetry.Relation;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admin routes that read and change the shared configuration; {@code /v1/apply} corresponds to {@code headgate
 * apply}. Thread-safe.
 */
public final class ConfigApi implements NodeComponent {
    /** The admin server's answers may take a minute. */
    private static final DurationBounds WAIT = new DurationBounds(Duration.ofMillis(1), Duration.ofSeconds(50));

    private static final int DEFAULT_REVISIONS = 20;
    private static final int MAX_CHANGES = 10;

    private static final Parameter MESSAGE =
            Parameter.optional("message", Form.TEXT, "Reason for the change, recorded in the history.");
    private static final Parameter FORCE = Parameter.optional(
            "force",
            Form.FLAG,
            "Apply the change even if a host loses its last endpoint for new clients, the last site is"
                    + " drained, or a removed subscription has undelivered events, which are then discarded."
                    + " Also allows endpoints that are not reachable yet.");
    private static final Parameter SITE =
            Parameter.required("site", Form.TEXT, "Name of a site in the shared configuration.");
    private static final Parameter POOL =
            Parameter.required("pool", Form.TEXT, "Name of a pool in the shared configuration.");
    private static final Parameter ENDPOINT =
            Parameter.required("endpoint", Form.TEXT, "Address of an endpoint that the pool lists.");
    private static final Parameter DRY_RUN =
            Parameter.optional("dry-run", Form.FLAG, "Validate and report the changes without applying them.");

    /** Null: the node's configuration is a file. */
    private final @Nullable NodeFile node;

    private final AdminStoreCalls calls;
    private final InstantSource clock;
    private final Path directory;

    public ConfigApi(NodeContext context) {
        node = context.node();
        clock = context.clock();
        calls = new AdminStoreCalls(context, "/v1/history");
        directory = NodeContext.directoryOf(context.file());
    }

    /** A configuration, or a part of it. */
    record Configuration(long revision, Object objects) {}

    /**
     * An entry in the change history.
     *
     * @param revision the revision that the change created, or the latest one at the time if the configuration did not
     *     change
     * @param changed the objects that were last modified by this change
     * @param removed the objects that this change removed
     * @param secret the number of the nodes' new secret; null if the secret did not change
     */
    record Revision(
            long revision,
            String time,
            String author,
            String message,
            List<String> changed,
            List<String> removed,
            @Nullable Long secret) {
        static Revision of(SecretRotation rotation) {
            return new Revision(
                    rotation.revision(),
                    rotation.time(),
                    rotation.author(),
                    rotation.message(),
                    List.of(),
                    List.of(),
                    rotation.secret());
        }

        static Revision of(ConfigRevision before, ConfigRevision revision) {
            return new Revision(
                    revision.number(),
                    revision.time(),
                    revision.author(),
                    revision.message(),
                    revision.changed(),
                    revision.removed(before),
                    /* secret= */ null);
        }
    }

    /**
     * The result of a change.
     *
     * @param revision equals {@code before} if there was nothing to change, in a dry run, and for a rollout
     * @param rollout null unless the change is being rolled out
     */
    record Applied(
            long before,
            long revision,
            List<ConfigDiff> differences,
            List<String> warnings,
            @Nullable RolloutView rollout) {
        static Applied of(Outcome outcome, List<String> notes, @Nullable RolloutView rollout) {
            return new Applied(
                    outcome.before().number(),
                    outcome.after().number(),
                    outcome.diffs(),
                    Stream.concat(outcome.warnings().stream().map(ConfigProblem::toString), notes.stream())
                            .toList(),
                    rollout);
        }

        static Applied previewed(Outcome outcome, List<String> notes) {
            return of(outcome, notes, /* rollout= */ null);
        }
    }

    /**
     * The rollout status of a revision across the nodes.
     *
     * @param isServed whether all running nodes serve the requested revision
     * @param absent nodes that are lost or stopped
     */
    record Nodes(long revision, boolean isServed, List<NodeReport> nodes, List<NodeRegistry.Entry> absent) {
        static final Relation<Nodes> RELATION = Relation.<Nodes>of("ConfigApi.Nodes")
                .with(
                        count("revision", "The requested revision.", Nodes::revision),
                        flag("isServed", "Whether all running nodes serve the revision.", Nodes::isServed),
                        rows("nodes", "Running nodes.", NodeRow.PRESENT, Nodes::nodes),
                        rows("absent", "Lost or stopped nodes.", NodeRow.ABSENT, Nodes::absent));
    }

    @Override
    public boolean hasStoreRoutesOnly() {
        return true;
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return List.of(
                AdminRoute.get(
                        "/v1/get",
                        AdminRole.READ,
                        "Get the shared configuration, or part of it",
                        Configuration.class,
                        request -> calls.run(store -> get(store, request)),
                        Parameter.optional(
                                "objects", Form.TEXT, "Objects to return, such as pools/api,hosts (default: all)."),
                        Parameter.optional("revision", Form.NUMBER, "Revision to read (default: the latest).")),
                AdminRoute.get(
                        "/v1/history",
                        AdminRole.READ,
                        "List changes to the configuration and the nodes' secret, newest first",
                        OpenApi.listOf(Revision.class),
                        request -> calls.run(store -> history(store, request)),
                        Parameter.optional("limit", Form.NUMBER, "Maximum number of entries (default: 20).")),
                AdminRoute.get(
                        "/v1/diff",
                        AdminRole.READ,
                        "Show the changes in a revision, or between two revisions",
                        OpenApi.listOf(ConfigDiff.class),
                        request -> calls.run(store -> diff(store, request)),
                        Parameter.required("revision", Form.NUMBER, "The later revision."),
                        Parameter.optional("from", Form.NUMBER, "The earlier revision (default: the previous one).")),
                AdminRoute.get(
                        "/v1/why",
                        AdminRole.READ,
                        "List the changes to one object with author, time and reason, newest first",
                        OpenApi.listOf(ConfigEditor.Change.class),
                        request -> calls.run(store -> why(store, request)),
                        Parameter.required("object", Form.TEXT, "The object, such as sites/east.")),
                AdminRoute.get(
                        "/v1/nodes",
                        AdminRole.READ,
                        "List the nodes and the revisions that they serve",
                        OpenApi.rowOf(() -> Nodes.RELATION),
                        _ -> calls.run(
                                store -> Nodes.RELATION.json(nodes(store, new RolloutStatus(store, 0).now(), 0)))),
                AdminRoute.post(
                        "/v1/nodes/remove",
                        AdminRole.OPERATE,
                        "Remove a lost or stopped node that will not return",
                        NodeRegistry.Entry.class,
                        request -> calls.run(store -> NodeRegistry.remove(store, request.parameter("node"))),
                        Parameter.required("node", Form.TEXT, "Node name, as in /v1/nodes.")),
                AdminRoute.get(
                        "/v1/wait",
                        AdminRole.READ,
                        "Wait until all nodes serve a revision or the timeout expires, then list the nodes",
                        OpenApi.rowOf(() -> Nodes.RELATION),
                        request -> calls.run(store -> Nodes.RELATION.json(await(store, request))),
                        Parameter.optional("revision", Form.NUMBER, "Revision to wait for (default: the latest)."),
                        Parameter.optional("for", Form.DURATION, "Timeout, " + WAIT + " (default: 10s).")),
                AdminRoute.post(
                                "/v1/apply",
                                AdminRole.ADMIN,
                                "Apply objects to the configuration atomically, or start their staged rollout",
                                Applied.class,
                                request -> calls.run(store -> apply(store, request)),
                                MESSAGE,
                                FORCE,
                                Parameter.optional("prune", Form.FLAG, "Remove every object that is not in the body."),
                                Parameter.optional(
                                        "base",
                                        Form.NUMBER,
                                        "Revision that the body is based on. Changes made by others since then are not"
                                                + " overwritten."),
                                DRY_RUN,
                                Parameter.optional(
                                        "rollout",
                                        Form.FLAG,
                                        "Roll the change out in stages, even without a rollout policy."),
                                Parameter.optional(
                                        "emergency",
                                        Form.FLAG,
                                        "Apply the change to all nodes at once, despite the policy or a rollout."),
                                Parameter.optional(
                                        "ignore",
                                        Form.TEXT,
                                        "Signals that do not roll the change back, such as 4xx,latency."),
                                Parameter.optional(
                                        "allow-removal",
                                        Form.TEXT,
                                        "Routes, hosts, listeners or DNS names that the rollout may remove although"
                                                + " they have traffic, separated by commas."))
                        .accepting("A rollout has started. The change is not a revision until it is promoted")
                        .taking("A whole configuration or some of its objects, in the format of a configuration file"),
                AdminRoute.post(
                        "/v1/rollback",
                        AdminRole.ADMIN,
                        "Roll back by creating a new revision that equals an earlier one",
                        Applied.class,
                        request -> calls.run(store -> rollback(store, request)),
                        Parameter.required("revision", Form.NUMBER, "Revision to restore, from /v1/history."),
                        Parameter.optional(
                                "base", Form.NUMBER, "Reject the rollback unless this is the latest revision."),
                        MESSAGE,
                        FORCE,
                        DRY_RUN),
                AdminRoute.post(
                        "/v1/drain",
                        AdminRole.OPERATE,
                        "Drain a site: send it no new clients",
                        Applied.class,
                        request -> calls.run(store -> drain(store, request)),
                        SITE,
                        Parameter.optional("over", Form.DURATION, "Move clients away gradually over this duration."),
                        MESSAGE,
                        FORCE,
                        DRY_RUN),
                AdminRoute.post(
                        "/v1/undrain",
                        AdminRole.OPERATE,
                        "Send clients to a site again",
                        Applied.class,
                        request -> calls.run(store -> undrain(store, request)),
                        SITE,
                        Parameter.optional("over", Form.DURATION, "Send clients back gradually over this duration."),
                        MESSAGE,
                        DRY_RUN),
                AdminRoute.post(
                        "/v1/endpoints/drain",
                        AdminRole.OPERATE,
                        "Drain an endpoint: send it no new clients",
                        Applied.class,
                        request -> calls.run(store -> drainEndpoint(store, request, /* isDrained= */ true)),
                        POOL,
                        ENDPOINT,
                        MESSAGE,
                        FORCE,
                        DRY_RUN),
                AdminRoute.post(
                        "/v1/endpoints/undrain",
                        AdminRole.OPERATE,
                        "Send clients to an endpoint again",
                        Applied.class,
                        request -> calls.run(store -> drainEndpoint(store, request, /* isDrained= */ false)),
                        POOL,
                        ENDPOINT,
                        MESSAGE,
                        DRY_RUN),
                AdminRoute.post(
                        "/v1/limit",
                        AdminRole.ADMIN,
                        "Change the rate, burst or quota of a limit",
                        Applied.class,
                        request -> calls.run(store -> limit(store, request)),
                        Parameter.required(
                                "limit", Form.TEXT, "Name of a limit in the shared configuration, or LIMIT:PLAN."),
                        Parameter.optional("rate", Form.TEXT, "New rate, such as 100/s (default: unchanged)."),
                        Parameter.optional("burst", Form.NUMBER, "New burst size (default: unchanged)."),
                        Parameter.optional("quota", Form.TEXT, "New quota, such as 1000/month (default: unchanged)."),
                        MESSAGE));
    }

    private ConfigEditor editor(Store store) {
        return new ConfigEditor(
                new ConfigRepository(store),
                ConfigFiles.elsewhere(directory),
                new BacklogGuard(Objects.requireNonNull(node).store(), AdminStoreCalls.TIMEOUT));
    }

    /** Whose token it was, and by which node. */
    private Attribution attribution(Request request, String otherwise) {
        String message = request.parameter("message");
        return new Attribution(
                clock.instant().truncatedTo(ChronoUnit.MILLIS).toString(),
                calls.author(request),
                message.isEmpty() ? otherwise : message);
    }

    private static long number(Request request, String name) {
        return Objects.requireNonNull(request.number(name));
    }

    private Configuration get(Store store, Request request) {
        var shared = new ConfigRepository(store);
        Long number = request.number("revision");
        ConfigRevision revision = number == null
                ? shared.newest()
                : shared.revision(number)
                        .orElseThrow(() -> new ConfigRejectedException(List.of(
                                "revision " + number + " not found. See /v1/history for the available revisions.")));
        Set<ConfigObjectId> wanted =
                names(request, "objects").map(ConfigObjectId::parse).collect(Collectors.toSet());
        Mapping document = editor(store).document(revision, wanted);
        return new Configuration(
                revision.number(),
                seesSecrets(request)
                        ? Objects.requireNonNull(ConfigObjects.plain(document))
                        : ConfigMask.plain(document));
    }

    private static boolean seesSecrets(Request request) {
        return request.role().covers(AdminRole.ADMIN);
    }

    /** Compares the changed objects again with masks. A field's path does not show which values lie below it. */
    private static List<ConfigDiff> masked(
            Store store, ConfigEditor editor, List<ConfigDiff> diffs, long from, long to) {
        Set<ConfigObjectId> changed = diffs.stream()
                .filter(diff -> diff.kind() == ConfigDiff.Kind.CHANGED)
                .map(diff -> ConfigObjectId.parse(diff.object()))
                .filter(id -> !CarriedFileNames.isFile(id)) // Its diff has no content.
                .collect(Collectors.toSet());
        if (changed.isEmpty()) {
            return diffs;
        }
        var shared = new ConfigRepository(store);
        var before = ConfigObjects.split(editor.document(shared.revision(from).orElseThrow(), changed));
        var after = ConfigObjects.split(editor.document(shared.revision(to).orElseThrow(), changed));
        return diffs.stream()
                .map(diff -> {
                    ConfigObjectId id = ConfigObjectId.parse(diff.object());
                    return changed.contains(id)
                            ? ConfigDiff.changed(
                                    id,
                                    ConfigMask.plain(
                                            id,
                                            Objects.requireNonNull(before.get(id))
                                                    .value()),
                                    ConfigMask.plain(
                                            id,
                                            Objects.requireNonNull(after.get(id))
                                                    .value()))
                            : diff;
                })
                .toList();
    }

    private static List<Revision> history(Store store, Request request) {
        long limit = Objects.requireNonNullElse(request.number("limit"), (long) DEFAULT_REVISIONS);
        return SecretRotation.history(
                store, (int) Math.min(limit, ConfigRepository.RETAINED_REVISIONS), Revision::of, Revision::of);
    }

    private List<ConfigDiff> diff(Store store, Request request) {
        long to = number(request, "revision");
        long from = Objects.requireNonNullElse(request.number("from"), Math.max(0, to - 1));
        ConfigEditor editor = editor(store);
        List<ConfigDiff> diffs = editor.diff(from, to);
        return seesSecrets(request) ? diffs : masked(store, editor, diffs, from, to);
    }

    private List<ConfigEditor.Change> why(Store store, Request request) {
        ConfigEditor editor = editor(store);
        List<ConfigEditor.Change> changes =
                editor.changes(ConfigObjectId.parse(request.parameter("object")), MAX_CHANGES);
        if (changes.isEmpty()) {
            throw new Refused(
                    404, "unknown object: " + request.parameter("object"), List.of("an object listed by /v1/get"));
        }
        if (seesSecrets(request)) {
            return changes;
        }
        return changes.stream()
                .map(change -> new ConfigEditor.Change(
                        change.revision(),
                        change.time(),
                        change.author(),
                        change.message(),
                        masked(store, editor, List.of(change.difference()), change.revision() - 1, change.revision())
                                .getFirst()))
                .toList();
    }

    private static Nodes nodes(Store store, List<RolloutStatus.NodeAnswer> results, long revision) {
        List<NodeReport> nodes =
                results.stream().map(RolloutStatus.NodeAnswer::node).toList();
        return new Nodes(revision, isServed(results), nodes, NodeRegistry.absentBeside(nodes, store, _ -> {}));
    }

    private static Nodes await(Store store, Request request) throws InterruptedException {
        String limit = request.parameter("for");
        Duration timeout = limit.isEmpty() ? Duration.ofSeconds(10) : DurationBounds.parse(limit);
        if (timeout == null || !WAIT.contains(timeout)) {
            throw new Refused(400, "for: " + limit, List.of(WAIT.toString()));
        }
        Long requested = request.number("revision");
        long revision = requested == null ? new ConfigRepository(store).newest().number() : requested;
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        var rollout = new RolloutStatus(store, revision);
        List<RolloutStatus.NodeAnswer> results = rollout.now();
        while (!isServed(results) && deadlineNanos - System.nanoTime() > 0) {
            Thread.sleep(RolloutStatus.pollDelay(results.size(), deadlineNanos - System.nanoTime()));
            results = rollout.now();
        }
        return nodes(store, results, revision);
    }

    private static boolean isServed(List<RolloutStatus.NodeAnswer> results) {
        return results.stream().allMatch(each -> each.answer() == RolloutStatus.Answer.SERVES);
    }

    private Answer apply(Store store, Request request) {
        StagingOptions options = stagingOptions(request);
        String body = text(request.body());
        var editRequest = new EditRequest(
                        ConfigFiles.objects("body", body),
                        Set.of(),
                        request.flag("prune"),
                        request.number("base"),
                        request.flag("force"))
                .withImport(ConfigFiles.isImport(body));
        var submitter = new ChangeSubmitter(store, editor(store), ThreadLocalRandom.current());
        if (request.flag("dry-run")) {
            return Answer.json(200, preview(submitter.preview(editRequest, options, attribution(request, ""))));
        }
        Submission submission = submitter.submit(editRequest, options, attribution(request, ""));
        return switch (submission) {
            case Submission.Direct direct -> Answer.json(200, afterCommit(store, direct.outcome(), direct.notes()));
            case Submission.Staged staged -> Answer.json(202, started(staged));
        };
    }

    private static StagingOptions stagingOptions(Request request) {
        if (request.flag("rollout") && request.flag("emergency")) {
            throw new Refused(400, "rollout and emergency cannot be combined", List.of());
        }
        List<RolloutSignal> ignored = names(request, "ignore")
                .map(word -> RolloutSignal.of(word)
                        .orElseThrow(() -> new Refused(400, "ignore: " + word, List.of(RolloutSignal.words()))))
                .toList();
        Mode mode =
                request.flag("emergency") ? Mode.EMERGENCY : request.flag("rollout") ? Mode.ROLLOUT : Mode.BY_POLICY;
        return new StagingOptions(mode, ignored, names(request, "allow-removal").toList());
    }

    private static Stream<String> names(Request request, String parameter) {
        return Stream.of(request.parameter(parameter).split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty());
    }

    private static Applied preview(Submission submission) {
        List<String> notes = new ArrayList<>(submission.notes());
        if (submission instanceof Submission.Staged staged) {
            notes.add("this change would be rolled out in stages of "
                    + staged.rollout().request().bakeSeconds() + " s");
        }
        return Applied.previewed(submission.outcome(), notes);
    }

    /** Adds a warning for clients that do not know the field {@code rollout}. */
    private static Applied started(Submission.Staged staged) {
        List<String> notes = new ArrayList<>(staged.notes());
        notes.add("this change is not live until rollout " + staged.rollout().number() + " is promoted");
        return Applied.of(staged.outcome(), notes, RolloutView.of(staged.rollout(), List.of()));
    }

    /** Commits a change that is never staged, or previews it in a dry run. */
    private Applied change(
            Store store, Request request, ConfigChange change, String message, Function<Outcome, List<String>> notes) {
        ConfigEditor editor = editor(store);
        EditRequest editRequest = editor.request(List.of(change), request.flag("force"));
        if (request.flag("dry-run")) {
            Outcome preview = relevant(change, editor.preview(editRequest));
            return Applied.previewed(preview, notes.apply(preview));
        }
        Outcome outcome = relevant(change, editor.apply(editRequest, attribution(request, message)));
        return afterCommit(store, outcome, notes.apply(outcome));
    }

    /** Omits the warnings about other objects from the outcome of a drain, which cannot have caused them. */
    private static Outcome relevant(ConfigChange change, Outcome outcome) {
        if (!(change instanceof ConfigChange.Drain || change instanceof ConfigChange.DrainEndpoint)) {
            return outcome;
        }
        String prefix = change.object().toString().replaceFirst("/", ".") + ".";
        List<ConfigProblem> warnings = outcome.warnings().stream()
                .filter(warning -> warning.key().isEmpty() || (warning.key() + ".").startsWith(prefix))
                .toList();
        return new Outcome(outcome.before(), outcome.after(), outcome.diffs(), warnings);
    }

    private Applied rollback(Store store, Request request) {
        long revision = number(request, "revision");
        Long base = request.number("base");
        boolean force = request.flag("force");
        if (request.flag("dry-run")) {
            Outcome preview = editor(store).previewRollback(revision, base, force);
            return Applied.previewed(preview, ChangeSubmitter.notesOnDirect(preview));
        }
        Attribution attribution = attribution(request, ConfigRevision.rollbackMessage(revision));
        Submission done = ChangeSubmitter.rollback(store, editor(store), revision, base, force, attribution);
        return afterCommit(store, done.outcome(), done.notes());
    }

    private static String text(byte[] body) {
        try {
            return TextFile.decode(body);
        } catch (TextFile.Undecodable e) {
            throw new ConfigRejectedException(List.of("body, " + e.getMessage()));
        }
    }

    private static Applied afterCommit(Store store, Outcome outcome, List<String> notes) {
        new ConfigRepository(store).collectGarbage(outcome.after());
        return Applied.of(outcome, notes, /* rollout= */ null);
    }

    /** Returns null if clients move all at once. */
    private static @Nullable Duration over(Request request) {
        String over = request.parameter("over");
        if (over.isEmpty()) {
            return null;
        }
        Duration time = DurationBounds.parse(over);
        if (time == null || !SiteDrain.OVER.contains(time)) {
            throw new Refused(400, "over: " + over, List.of(SiteDrain.OVER.toString()));
        }
        return time;
    }

    private Applied limit(Store store, Request request) {
        String limit = request.parameter("limit");
        String rate = request.parameter("rate");
        Long burst = request.number("burst");
        String quota = request.parameter("quota");
        var change = new ConfigChange.Quota(
                limit,
                rate.isEmpty() ? null : rate,
                burst == null ? null : (Integer) (int) Math.min(burst, Integer.MAX_VALUE),
                quota.isEmpty() ? null : quota);
        return change(store, request, change, "set limit " + limit, ChangeSubmitter::notesOnDirect);
    }

    private Applied drain(Store store, Request request) {
        String site = request.parameter("site");
        Duration over = over(request);
        var change = new ConfigChange.Drain(
                site, over == null ? SiteDrain.AT_ONCE : SiteDrain.slowly(clock.instant(), over));
        return change(
                store,
                request,
                change,
                "drain site " + site,
                outcome -> new ChangeInspector(store, editor(store)).warnings(change, outcome, clock.instant()));
    }

    private Applied undrain(Store store, Request request) {
        String site = request.parameter("site");
        return change(
                store,
                request,
                ConfigChange.Drain.undrain(site, clock.instant(), over(request)),
                "undrain site " + site,
                _ -> List.of());
    }

    private Applied drainEndpoint(Store store, Request request, boolean isDrained) {
        var change =
                new ConfigChange.DrainEndpoint(request.parameter("pool"), request.parameter("endpoint"), isDrained);
        return change(store, request, change, change.summary(), _ -> List.of());
    }
}
