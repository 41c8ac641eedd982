package io.headgate.member.enrolment;

import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.member.enrolment.EnrolmentCall.Grant;
import io.headgate.pki.CertificateValidity;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a machine's credentials current. Confined to one thread at a time; blocks. */
public final class MachineRenewal implements SupervisedTask.Step {
    private static final Logger LOG = LoggerFactory.getLogger(MachineRenewal.class);

    /** The longest time until a machine notices a new CA or member. */
    private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

    /** Longer than TLS needs to reload the files, so that a machine confirms only a certificate that it uses. */
    private static final Duration CONFIRMATION_DELAY = Duration.ofSeconds(2);

    /** Failures for this long are logged: longer than a restart of the members, and before the metric shows them. */
    private static final Duration QUIET_FAILURES = Duration.ofMinutes(3);

    private final MachineCredentials credentials;
    private final Issuer issuer;
    private boolean hasWarned;
    private boolean wasRejected;
    private long succeededNanos = System.nanoTime();

    /** The source of renewals. */
    @FunctionalInterface
    interface Issuer {
        Grant renew(X509Certificate current) throws IOException, GeneralSecurityException;
    }

    MachineRenewal(MachineCredentials credentials, Issuer issuer) {
        this.credentials = credentials;
        this.issuer = issuer;
    }

    private static Grant request(MachineCredentials credentials, EnrolmentCall.Renew call) throws IOException {
        return EnrolmentClient.of(credentials).call(new RenewalInstaller(credentials).members(), call);
    }

    /** Renews in the background until the task is closed; null without credentials. Members renew their own. */
    public static @Nullable SupervisedTask start(@Nullable MachineCredentials credentials) {
        if (credentials == null) {
            return null;
        }
        SupervisedTask task = new TaskSupervisor()
                .task(
                        "certificate-renewal",
                        new MachineRenewal(credentials, _ -> request(credentials, new EnrolmentCall.Renew())));
        task.wake();
        return task;
    }

    /**
     * Renews for a command, unless another has just done so. Only a rejection is thrown: the command may yet work.
     *
     * @param warnings receives the reason why the stored credentials of a pipeline must be replaced
     */
    public static void renewIfDue(MachineCredentials credentials, Consumer<String> warnings) {
        try {
            if (MachineRole.of(credentials.leaf()) == MachineRole.PIPELINE) {
                report(credentials, warnings);
                return;
            }
            Instant last = Files.getLastModifiedTime(credentials.membersFile()).toInstant();
            Duration age = Duration.between(last, Instant.now()).abs();
            X509Certificate own = credentials.read().leaf();
            if (age.compareTo(interval(own)) > 0
                    || own.getNotBefore().toInstant().isAfter(Instant.now())) {
                renewNow(credentials);
            }
        } catch (IOException e) {
            LOG.debug("The certificate was not renewed: {}", ErrorText.of(e));
        }
    }

    /** Like {@link #renewIfDue(MachineCredentials, Consumer)}, and logs the warnings. */
    public static void renewIfDue(MachineCredentials credentials) {
        renewIfDue(credentials, LOG::warn);
    }

    /** Reports a pipeline's certificate at every command, because the times of its files are those of a copy. */
    private static void report(MachineCredentials credentials, Consumer<String> warnings) throws IOException {
        X509Certificate own = credentials.leaf();
        Grant grant = request(credentials, new EnrolmentCall.Renew());
        CertificateValidity validity = CertificateValidity.of(own);
        String advice = ". To renew it, " + MachineRole.PIPELINE.renewalAdvice() + ".";
        if (!ClusterCa.isFromNewest(grant.authorities(), own)) {
            warnings.accept("warning: the rotation of the CA waits for this pipeline's certificate" + advice);
        } else if (validity.halfway().isBefore(Instant.now())) {
            warnings.accept("warning: this pipeline's certificate expires at " + validity.until() + advice);
        }
        credentials.install(grant);
    }

    /** Renews for a command, and presents a new certificate at once. */
    public static void renewNow(MachineCredentials credentials) throws IOException {
        renew(credentials, new EnrolmentCall.Renew());
    }

    /** Renews at an operator's request, which also states that the files will be kept. */
    public static void renewAndKeep(MachineCredentials credentials) throws IOException {
        renew(credentials, new EnrolmentCall.Renew(/* requested= */ true));
    }

    private static void renew(MachineCredentials credentials, EnrolmentCall.Renew call) throws IOException {
        var installer = new RenewalInstaller(credentials);
        if (installer.install(request(credentials, call), Instant.now())) {
            boolean _ = installer.install(request(credentials, call), Instant.now());
        }
    }

    private static Duration interval(X509Certificate certificate) {
        CertificateValidity validity = CertificateValidity.of(certificate);
        return Collections.min(List.of(
                MAX_INTERVAL,
                Duration.between(validity.from(), validity.until()).dividedBy(20)));
    }

    @Override
    public Duration run() throws IOException, GeneralSecurityException {
        X509Certificate current = credentials.read().leaf();
        try {
            boolean isRenewed = new RenewalInstaller(credentials).install(issuer.renew(current), Instant.now());
            hasWarned = false;
            wasRejected = false;
            succeededNanos = System.nanoTime();
            return isRenewed ? CONFIRMATION_DELAY : interval(current);
        } catch (IOException | EnrolmentRejected | Unavailable e) {
            boolean isRejected = e instanceof EnrolmentRejected rejected && rejected.isFinal();
            boolean isUrgent = System.nanoTime() - succeededNanos > QUIET_FAILURES.toNanos()
                    || CertificateValidity.of(current).halfway().isBefore(Instant.now());
            if (isRejected ? !wasRejected : isUrgent && !hasWarned) {
                hasWarned = true;
                wasRejected |= isRejected;
                LOG.warn("Cannot renew this machine's certificate: {}", ErrorText.of(e));
            }
            return interval(current).dividedBy(4);
        }
    }
}
