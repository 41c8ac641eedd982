package io.headgate.etcd.auth;

import io.headgate.store.Command;
import io.headgate.store.Member;
import io.headgate.store.RefusedException;
import io.headgate.store.Response;
import io.headgate.store.Unavailable;
import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.AuthState;
import io.headgate.store.auth.AuthUser;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges passwords for tokens. Thread-safe.
 *
 * <p>The member first catches up with the cluster. If it cannot, it checks the password that it knows, so that an
 * operator can inspect and back up a member that has lost its quorum. A token for an outdated password is worthless on
 * every member that knows the new one.
 */
public final class PasswordLogin {
    /** The result of a login. */
    public sealed interface Outcome {
        record Accepted(String token) implements Outcome {
            @Override
            public String toString() {
                return "Accepted";
            }
        }

        record NotEnabled() implements Outcome {}

        /** The user is unknown, or the password is wrong. */
        record WrongPassword() implements Outcome {}

        /** The user was added without a password. */
        record NoPasswordUser() implements Outcome {}
    }

    private final Member member;
    private final HashingQueue hashing;
    private final Duration tokenTtl;
    private final AtomicLong failures = new AtomicLong();

    public PasswordLogin(Member member, HashingQueue hashing, Duration tokenTtl) {
        this.member = member;
        this.hashing = hashing;
        this.tokenTtl = tokenTtl;
    }

    /** Returns the number of logins that were rejected for their user name or password. */
    public long failures() {
        return failures.get();
    }

    /**
     * Checks a password. The future fails with {@link Unavailable} if the queue is full, or if the password does not
     * match on a member that could not catch up.
     */
    public CompletableFuture<Outcome> login(String address, String name, String password) {
        // Only short copies wait in the queue. Like etcd, this ignores the bytes that bcrypt ignores.
        String shortName = AuthState.isShortEnough(name) ? name : "";
        byte[] whole = password.getBytes(StandardCharsets.UTF_8);
        byte[] bytes = Arrays.copyOf(whole, Math.min(whole.length, BcryptHashes.MAX_PASSWORD_BYTES));
        return EtcdCaller.catchUp(member)
                .handle((_, lag) -> check(address, shortName, bytes, lag))
                .thenCompose(outcome -> outcome);
    }

    /** @param lag why the member could not catch up; null if it has */
    private CompletableFuture<Outcome> check(String address, String name, byte[] password, @Nullable Throwable lag) {
        AuthState auth = member.keyspace().auth();
        if (!auth.isEnabled()) {
            return CompletableFuture.completedFuture(new Outcome.NotEnabled());
        }
        AuthUser user = auth.users().get(name);
        if (user != null && user.noPassword()) {
            return reject(new Outcome.NoPasswordUser(), lag);
        }
        AuthSecret hash = user == null ? AuthSecret.NONE : user.passwordHash();
        return hashing.submit(address, () -> BcryptHashes.matches(hash, password))
                .thenCompose(
                        matches -> matches && user != null ? accept(user) : reject(new Outcome.WrongPassword(), lag));
    }

    private CompletableFuture<Outcome> reject(Outcome outcome, @Nullable Throwable lag) {
        failures.incrementAndGet();
        return lag == null ? CompletableFuture.completedFuture(outcome) : CompletableFuture.failedFuture(lag);
    }

    /** The first login after a restore or an import writes the key. Of concurrent offers, the first one counts. */
    private CompletableFuture<Outcome> accept(AuthUser user) {
        if (!member.keyspace().auth().tokenKey().isEmpty()) {
            return CompletableFuture.completedFuture(sign(user));
        }
        var offer = new Command.ChangeAuth(new AuthChange.OfferTokenKey(AuthTokens.newKey()));
        return member.submitAs(AuthPrincipal.TRUSTED, offer).thenApply(reply -> {
            if (reply.response() instanceof Response.Refused(var refusal)) {
                throw new RefusedException(refusal);
            }
            return sign(user);
        });
    }

    private Outcome sign(AuthUser user) {
        AuthSecret key = member.keyspace().auth().tokenKey();
        return key.isEmpty()
                ? new Outcome.NotEnabled()
                : new Outcome.Accepted(AuthTokens.sign(key, user, Instant.now().plus(tokenTtl)));
    }
}
