package io.headgate.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.headgate.base.ErrorText;
import io.headgate.etcd.EtcdAuthProto.AuthenticateRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A user and password file with which clients log in to one cluster, Headgate's or etcd's. Thread-safe.
 *
 * <p>Connections that use the same instance share its token, so the server checks the password once for all of them.
 * They log in before their first request, and again when the server rejects the token. While the cluster has
 * authentication disabled they work without a token. Two instances are equal if user and file are.
 *
 * <p>The file is read at every login, so the password can be rotated without a restart, in either order:
 *
 * <ul>
 *   <li>If the file changes first, a login falls back to the password that the server last accepted.
 *   <li>If the server changes first, calls wait for the file to change, each for at most its timeout.
 * </ul>
 */
public final class EtcdLogin {
    /** A password check costs the server about 100 ms of CPU, so a rejected password is retried with backoff. */
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** The interval at which a waiting call reads the password file. */
    private static final long POLL_MILLIS = 100;

    /** A call stops waiting this long before its deadline, so that it reports the rejection and not a timeout. */
    private static final long RESERVE_MILLIS = 500;

    private final String user;
    private final Path passwordFile;

    /** Null until the first login, and after the server has rejected the session. */
    private final AtomicReference<@Nullable Session> current = new AtomicReference<>();

    /** Held during a login, so that concurrent calls wait for its result. */
    private final ReentrantLock loginLock = new ReentrantLock();

    /** The password that the server last accepted. Written under {@link #loginLock}. */
    private volatile @Nullable String accepted;

    /** Guarded by {@link #loginLock}. Null if the last login succeeded. */
    private @Nullable Backoff backoff;

    /**
     * The result of a login.
     *
     * @param token null if authentication was disabled
     */
    record Session(@Nullable String token) {
        static final Session ANONYMOUS = new Session(null);
    }

    /** A failed login, whose failure is repeated until {@code untilNanos} unless the password changes. */
    private record Backoff(String password, StatusRuntimeException failure, long nanos, long untilNanos) {}

    /**
     * Creates a login without reading the file.
     *
     * @param passwordFile contains the password as one line of UTF-8; a byte order mark and line breaks at the end are
     *     ignored
     * @throws IllegalArgumentException if {@code user} is empty or contains a colon, as {@code NAME:PASSWORD} does
     */
    public EtcdLogin(String user, Path passwordFile) {
        if (user.isEmpty() || user.contains(":")) {
            // The value may contain a password, so it is not repeated.
            throw new IllegalArgumentException("the user name " + (user.isEmpty() ? "is empty" : "contains a colon")
                    + " (expected: only the name; the password belongs in the password file)");
        }
        this.user = user;
        this.passwordFile = Objects.requireNonNull(passwordFile);
    }

    public String user() {
        return user;
    }

    public Path passwordFile() {
        return passwordFile;
    }

    /**
     * Checks that the file contains a password, without contacting a server.
     *
     * @throws IOException naming the file and its problem
     */
    public void checkFile() throws IOException {
        PasswordFile.read(passwordFile);
    }

    /** Returns the current session without logging in. */
    Session cached() {
        return Objects.requireNonNullElse(current.get(), Session.ANONYMOUS);
    }

    /** Discards a session that the server has rejected, unless another call has already replaced it. */
    void discard(Session rejected) {
        current.updateAndGet(session -> rejected.equals(session) ? null : session);
    }

    /**
     * Returns the current session, logging in if there is none.
     *
     * @throws EtcdAccessDenied if the file is unusable or the server rejects the password
     * @throws StatusRuntimeException if the server does not respond before the deadline
     */
    Session session(Channel channel, CallOptions options) {
        Deadline deadline = Objects.requireNonNull(options.getDeadline());
        try {
            while (true) {
                Session session = current.get();
                try {
                    return session != null ? session : logInOnce(channel, options, deadline);
                } catch (StatusRuntimeException failed) {
                    boolean mayBeRotating = failed instanceof EtcdAccessDenied && accepted != null;
                    if (!(mayBeRotating || isOverload(failed))
                            || deadline.timeRemaining(TimeUnit.MILLISECONDS) < RESERVE_MILLIS) {
                        throw failed;
                    }
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
        }
    }

    private Session logInOnce(Channel channel, CallOptions options, Deadline deadline) throws InterruptedException {
        if (!loginLock.tryLock(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
            throw Status.DEADLINE_EXCEEDED
                    .withDescription("waiting for a login")
                    .asRuntimeException();
        }
        try {
            Session session = current.get();
            if (session == null) {
                session = logInWithBackoff(channel, options, password());
                current.set(session);
            }
            return session;
        } finally {
            loginLock.unlock();
        }
    }

    /** Reads the file. While it is unusable, as in the middle of a rewrite, the last accepted password stands in. */
    private String password() {
        try {
            return PasswordFile.read(passwordFile);
        } catch (IOException e) {
            String previous = accepted;
            if (previous == null || backoff != null) {
                throw new EtcdAccessDenied(
                        Status.Code.UNAUTHENTICATED, "cannot log in as " + user + ": " + ErrorText.of(e));
            }
            return previous;
        }
    }

    private Session logInWithBackoff(Channel channel, CallOptions options, String password) {
        Backoff last = backoff != null && backoff.password.equals(password) ? backoff : null;
        if (last != null && System.nanoTime() - last.untilNanos < 0) {
            throw last.failure;
        }
        try {
            Session session = logInWithFallback(channel, options, password);
            backoff = null;
            return session;
        } catch (StatusRuntimeException failed) {
            if (failed instanceof EtcdAccessDenied || isOverload(failed)) {
                long nanos = last == null ? MIN_BACKOFF_NANOS : Math.min(MAX_BACKOFF_NANOS, 2 * last.nanos);
                long jittered = ThreadLocalRandom.current().nextLong(nanos / 2, nanos);
                backoff = new Backoff(password, failed, nanos, System.nanoTime() + jittered);
            }
            throw failed;
        }
    }

    private Session logInWithFallback(Channel channel, CallOptions options, String password) {
        try {
            return authenticate(channel, options, password);
        } catch (EtcdAccessDenied rejected) {
            String previous = accepted;
            if (previous == null || previous.equals(password)) {
                throw rejected;
            }
            return authenticate(channel, options, previous);
        }
    }

    private Session authenticate(Channel channel, CallOptions options, String password) {
        var request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        try {
            String token = ClientCalls.blockingUnaryCall(channel, EtcdAuthMethods.AUTHENTICATE, options, request)
                    .getToken();
            accepted = password;
            return new Session(token);
        } catch (StatusRuntimeException failed) {
            Status status = failed.getStatus();
            if (EtcdError.AUTH_NOT_ENABLED.text().equals(status.getDescription())) {
                return Session.ANONYMOUS;
            }
            if (AuthRejection.of(status.getDescription()) == AuthRejection.WRONG_PASSWORD) {
                throw new EtcdAccessDenied(
                        status.getCode(),
                        "cannot log in as " + user + ": the store has no such user, or rejects the password in "
                                + passwordFile);
            }
            throw failed;
        }
    }

    private static boolean isOverload(StatusRuntimeException failed) {
        return failed.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EtcdLogin login && user.equals(login.user) && passwordFile.equals(login.passwordFile);
    }

    @Override
    public int hashCode() {
        return Objects.hash(user, passwordFile);
    }

    @Override
    public String toString() {
        return "user " + user + " with the password in " + passwordFile;
    }
}
