package io.headgate.cli;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.fleet.clock.ClockReading;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.member.MemberClocks;
import io.headgate.member.QuorumDiagnosis;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.StoreText;
import io.headgate.member.enrolment.EnrolmentRejected;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRenewal;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * The options and connection logic shared by commands that talk to a store: endpoints, TLS, login, timeout and output
 * format. It tries the endpoints in turn and then stays with the first that responds, because a missing response does
 * not mean that a request had no effect.
 */
public final class StoreClientOptions {
    /** How long an endpoint may take to say how it is before the next is tried. */
    private static final Duration GREETING = Duration.ofSeconds(2);

    private static final DurationBounds TIMEOUT = new DurationBounds(Duration.ofMillis(1), Duration.ofDays(365));

    @Spec(Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            split = ",",
            converter = StoreEndpoint.Converter.class,
            description =
                    "Client addresses of the store's members, tried in order (default: $HEADGATE_ENDPOINTS, then the"
                            + " current context, then 127.0.0.1:2379).")
    private @Nullable List<StoreEndpoint> endpoints;

    @Option(names = "--context", paramLabel = "NAME", description = "Use this context; see headgate context.")
    private @Nullable String context;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "Use TLS, and verify servers with this CA file; system for the system's trust store.")
    private @Nullable Path authority;

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate, for mTLS.")
    private @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = StoreTlsOptions.KEY)
    private @Nullable Path key;

    @Option(
            names = StoreLoginOptions.USER,
            paramLabel = "NAME",
            description = "Log in to the store as this user (default: $" + StoreLoginOptions.USER_VARIABLE + ").")
    private @Nullable String user;

    @Option(
            names = StoreLoginOptions.PASSWORD_FILE,
            paramLabel = "FILE",
            description =
                    "File with that user's password (default: $" + StoreLoginOptions.PASSWORD_FILE_VARIABLE + ").")
    private @Nullable Path passwordFile;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Request timeout; a plain number means seconds (default: 10s).")
    private Duration timeout = Duration.ofSeconds(10);

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table, json or yaml (default: table).")
    private StoreOutputFormat format = StoreOutputFormat.TABLE;

    /** Null until it is needed. */
    private @Nullable StoreConnectionSettings access;

    /** Null until it is needed. */
    private @Nullable InstantSource clock;

    private boolean hasQueriedStatus;
    private boolean isRenewalSkipped;

    /** The reason for which the renewal of the certificate was rejected, once it has been printed. */
    private @Nullable String renewalWarning;

    /** Returns the options of a command that declares them itself, because it shares some with a node's client. */
    public static StoreClientOptions of(
            CommandSpec spec,
            @Nullable String context,
            @Nullable List<StoreEndpoint> endpoints,
            @Nullable Path authority,
            @Nullable Path certificate,
            @Nullable Path key) {
        var options = new StoreClientOptions();
        options.spec = spec;
        options.context = context;
        options.endpoints = endpoints;
        options.authority = authority;
        options.certificate = certificate;
        options.key = key;
        return options;
    }

    /** What a command does with a connection. */
    @FunctionalInterface
    public interface Work {
        /** Gives the exit code. */
        int with(Session session) throws IOException, InterruptedException;
    }

    /** What a command does with a store as a whole. */
    @FunctionalInterface
    public interface StoreWork {
        /** Gives the exit code. */
        int with(Store store) throws InterruptedException;
    }

    /** Does it with whichever members answer, if one does; says on the error stream what went wrong. */
    public int withStore(StoreWork work) throws InterruptedException {
        return run(_ -> inStore(work));
    }

    /** Like {@link #withStore}, but first waits until the store has a quorum: a service may start before it. */
    public int withStoreOnceAvailable(StoreWork work) throws InterruptedException {
        for (boolean hasWarned = false; ; hasWarned = true) {
            try (Store store = access().connect(timeout())) {
                var _ = store.get(Bytes.of("/headgate/"));
                break;
            } catch (Unavailable unavailable) {
                if (unavailable.reason() == Unavailable.Reason.DENIED) {
                    break; // The work reports a denial of its own requests.
                }
                if (!hasWarned) {
                    warn("waiting for the store: " + unavailable.getMessage());
                }
            } catch (IOException e) {
                throw wrongFiles(e);
            }
            TimeUnit.SECONDS.sleep(1);
        }
        return inStore(work);
    }

    private int inStore(StoreWork work) throws InterruptedException {
        try (Store store = connected()) {
            return work.with(store);
        } catch (ConfigRejectedException refused) {
            return failed(refused.reasons().toArray(String[]::new));
        } catch (Unavailable unavailable) {
            String diagnosis = unavailable.reason() == Unavailable.Reason.DENIED ? null : QuorumDiagnosis.of(access());
            return failed(Objects.requireNonNullElse(diagnosis, String.valueOf(unavailable.getMessage()))
                    + (unavailable.definite()
                            ? "; nothing was changed"
                            : "; the change may have been applied: check headgate history"));
        } catch (AbortedException | RefusedException | IllegalStateException failed) {
            return failed(String.valueOf(failed.getMessage()));
        } catch (IOException e) {
            throw wrongFiles(e);
        }
    }

    private Store connected() throws IOException {
        try (var _ = waiting(() -> "connecting to " + access())) {
            return access().connect(timeout());
        }
    }

    /** Reports on a terminal what the command is waiting for, until the returned reporter is closed. */
    public ProgressReporter waiting(Supplier<String> words) {
        return ProgressReporter.watched(spec, words);
    }

    /** One endpoint that answers. */
    public final class Session {
        private final StoreEndpoint endpoint;
        private final EtcdConnection connection;

        private Session(StoreEndpoint endpoint, EtcdConnection connection) {
            this.endpoint = endpoint;
            this.connection = connection;
        }

        public StoreEndpoint endpoint() {
            return endpoint;
        }

        public EtcdConnection connection() {
            return connection;
        }

        public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
            return connection.call(method, request, timeout());
        }
    }

    /** Runs the work at the first endpoint that has a leader, or else at the first that responds. Prints any error. */
    public int run(Work work) throws InterruptedException {
        return run(endpoints(), work);
    }

    /**
     * Like {@link #run(Work)}, for work that changes nothing in the store. If a request fails because a member is
     * damaged or unavailable, it prints that and repeats the work at the remaining endpoints.
     *
     * @param outcome precedes the reason in the error of a request, such as {@code no backup was made}
     */
    public int runWithFailover(String outcome, Work work) throws InterruptedException {
        return runWithFailover(endpoints(), outcome, work);
    }

    private int runWithFailover(List<StoreEndpoint> candidates, String outcome, Work work) throws InterruptedException {
        return run(candidates, session -> {
            try {
                return work.with(session);
            } catch (StatusRuntimeException e) {
                String reason = StoreText.reason(e.getStatus());
                List<StoreEndpoint> remaining = candidates.stream()
                        .filter(endpoint -> !endpoint.equals(session.endpoint()))
                        .toList();
                Status.Code code = e.getStatus().getCode();
                if (remaining.isEmpty() || (code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED)) {
                    return failed(session.endpoint() + ": " + outcome + ": " + reason);
                }
                warn(session.endpoint() + ": warning: trying another endpoint: " + reason);
                return runWithFailover(remaining, outcome, work);
            }
        });
    }

    private int run(List<StoreEndpoint> candidates, Work work) throws InterruptedException {
        try (var search = new EndpointSearch(candidates, this::connect)) {
            Optional<EndpointSearch.Found> found;
            try (var _ = waiting(() -> "waiting for a response from " + access())) {
                found = search.find(greeting(), timeout());
            }
            return found.isPresent()
                    ? work(work, new Session(found.get().endpoint(), found.get().connection()))
                    : failed("cannot reach the store: " + String.join("; ", search.failures())
                            + ". Check --endpoints, and pass --cacert if the store uses TLS.");
        }
    }

    private int work(Work work, Session session) throws InterruptedException {
        try {
            return work.with(session);
        } catch (StatusRuntimeException e) {
            return failed(session.endpoint() + ": " + StoreText.reason(e.getStatus()) + unknown(e.getStatus()));
        } catch (IOException e) {
            return failed(ErrorText.of(e));
        }
    }

    /** How one endpoint is; a status that it does not give is an exception. */
    public StatusResponse status(EtcdConnection connection) {
        // The first call also loads the client's classes, which takes seconds on a busy machine without an AOT cache.
        Duration limit = hasQueriedStatus ? greeting() : timeout();
        hasQueriedStatus = true;
        return connection.call(EtcdMethods.STATUS, StatusRequest.getDefaultInstance(), limit);
    }

    public List<StoreEndpoint> endpoints() {
        return access().endpoints();
    }

    /**
     * Returns the connection settings with all endpoints, for callers that need the store and not a specific member.
     */
    public StoreConnectionSettings access() {
        StoreConnectionSettings known = access;
        if (known == null) {
            checkOptions();
            known = found();
            MachineCredentials credentials = known.credentials();
            if (credentials != null && !isRenewalSkipped) {
                renew(credentials);
                known = found();
            }
            access = known;
        }
        return known;
    }

    /** Leaves the renewal of the certificate to the command. Call it before {@link #access}. */
    public void skipRenewal() {
        isRenewalSkipped = true;
    }

    /** Returns the author of the command's changes: the name of an enrolled machine, or else {@code user@host}. */
    public String author() {
        MachineCredentials credentials = access().credentials();
        try {
            return credentials == null ? ConfigCommit.user() : credentials.name();
        } catch (IOException e) {
            throw wrongFiles(e);
        }
    }

    /** Returns the clock for what a command dates: this machine's, unless the store's members have another time. */
    public InstantSource clock() {
        if (clock == null) {
            Duration correction = MemberClocks.correction(access().memberClocks(timeout()));
            if (!correction.isZero()) {
                warn("this machine's clock is " + ClockReading.describe(-correction.toSeconds())
                        + " the store's. Using the store's time; check NTP here.");
            }
            clock = InstantSource.offset(InstantSource.system(), correction);
        }
        return clock;
    }

    /** Attributes a change to the {@link #author}, at the time of the {@link #clock}. */
    public Attribution attribution(String message) {
        return new Attribution(clock().instant().truncatedTo(ChronoUnit.MILLIS).toString(), author(), message);
    }

    private void renew(MachineCredentials credentials) {
        try {
            MachineRenewal.renewIfDue(credentials, this::warn);
        } catch (EnrolmentRejected rejected) {
            renewalWarning = String.valueOf(rejected.getMessage());
            warn(renewalWarning);
        }
    }

    /** Prints a rejection, unless the renewal of the certificate has already met it, and returns the exit code. */
    public int failed(EnrolmentRejected rejected) {
        String reason = String.valueOf(rejected.getMessage());
        return reason.equals(renewalWarning) ? CommandLine.ExitCode.SOFTWARE : failed(reason);
    }

    private StoreConnectionSettings found() {
        // What is in scripts for etcdctl holds for the commands that do what it does.
        boolean isEtcdctl = spec.qualifiedName().startsWith("headgate store ");
        var defaults = new StoreDefaults(
                System.getenv(),
                isEtcdctl ? List.of("HEADGATE_", "ETCDCTL_") : List.of("HEADGATE_"),
                ContextCommand::own);
        try {
            return defaults.access(
                    new StoreDefaults.Said(endpoints, authority, certificate, key, user, passwordFile), context);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        } catch (ConfigRejectedException refused) {
            throw new ParameterException(spec.commandLine(), String.join("\n", refused.reasons()), refused);
        }
    }

    public EtcdConnection connect(StoreEndpoint endpoint) {
        try {
            return access().connection(endpoint);
        } catch (IOException | IllegalArgumentException e) {
            throw wrongFiles(e);
        }
    }

    /** The files of TLS are not what they should be. */
    ParameterException wrongFiles(Exception e) {
        return new ParameterException(spec.commandLine(), "--cacert, --cert, --key: " + ErrorText.of(e), e);
    }

    private void checkOptions() {
        check("--timeout", timeout, TIMEOUT);
        if (certificate == null && key != null) {
            throw new ParameterException(spec.commandLine(), "--key requires --cert");
        }
    }

    /**
     * Validates a duration option.
     *
     * @throws ParameterException if what was given for an option is not in the range
     */
    public void check(String option, Duration given, DurationBounds range) {
        DurationConverter.check(spec, option, given, range);
    }

    /** Whether TLS is spoken there: where it was asked for, by scheme or by files. */
    public boolean isTls(StoreEndpoint endpoint) {
        return endpoint.isTls() || access().tls() != null;
    }

    /** Returns the file of {@code --cacert}, or null. */
    public @Nullable Path authority() {
        return authority;
    }

    public Duration timeout() {
        return timeout;
    }

    private Duration greeting() {
        return timeout().compareTo(GREETING) < 0 ? timeout() : GREETING;
    }

    public StoreOutputFormat format() {
        return format;
    }

    /** Prints what a command got: as a table, or as a document. */
    public void print(String table, Object document) {
        switch (format) {
            case TABLE -> print(table);
            case JSON -> print(new String(Json.page(document), StandardCharsets.UTF_8));
            case YAML -> print(new YAMLMapper().writeValueAsString(document));
        }
    }

    /** Prints a row for each endpoint that has answered. */
    public void printEndpoints(List<RowCells> rows) {
        print(
                rows.isEmpty() ? "" : TextTable.of(rows).render(),
                Map.of("endpoints", rows.stream().map(RowCells::json).toList()));
    }

    /** Prints as it is. */
    public void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }

    /** Says what went wrong, a line each. */
    public int failed(String... lines) {
        return CommandError.say(spec, lines);
    }

    /** Says something that is no part of the output. */
    public void warn(String message) {
        CommandError.say(spec, message);
    }

    /** An argument's bytes. */
    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static String unknown(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL ->
                " (a write may still have been applied)";
            default -> "";
        };
    }
}
