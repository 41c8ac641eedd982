package io.headgate.member.enrolment;

import io.headgate.base.ErrorText;
import io.headgate.store.Bytes;
import io.headgate.store.ChangeRefused;
import io.headgate.store.Command;
import io.headgate.store.KeyRange;
import io.headgate.store.Member;
import io.headgate.store.MemberInfo;
import io.headgate.store.MembershipChange;
import io.headgate.store.Refusal;
import io.headgate.store.Response;
import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthFailure;
import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.AuthState;
import io.headgate.store.auth.AuthUser;
import io.headgate.store.auth.KeyPermission;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Keeps the store's users and members in step with the enrolled machines. Idempotent and thread-safe; blocks. */
final class MachineAccounts {
    private static final long TIMEOUT_SECONDS = 5;

    static final String TOO_MANY = "the store cannot have more voters or learners. Start or remove the learners that"
            + " headgate store member list shows, or join with the role node.";

    /** The failures that mean that an earlier attempt has made the change. */
    private static final Set<AuthFailure> DONE =
            Set.of(AuthFailure.USER_EXISTS, AuthFailure.ROLE_EXISTS, AuthFailure.USER_NOT_FOUND);

    private final Member member;

    MachineAccounts(Member member) {
        this.member = member;
    }

    /** Enables authentication. The user root has no password, and no machine can take its name. */
    void enableAuthentication(RandomGenerator random) {
        addRoles();
        if (!member.keyspace().auth().isEnabled()) {
            byte[] tokenKey = new byte[32];
            random.nextBytes(tokenKey);
            change(new AuthChange.Enable(new AuthSecret(tokenKey)));
        }
    }

    void addRoles() {
        addUser(AuthState.ROOT, AuthState.ROOT);
        addRole(AccessProfile.NODE);
        addRole(AccessProfile.GUARD);
    }

    private void addRole(AccessProfile profile) {
        change(new AuthChange.AddRole(roleOf(profile)));
        for (AccessProfile.Grant grant : profile.grants()) {
            KeyRange keys = KeyRange.prefix(Bytes.of(grant.prefix()));
            var permission = new KeyPermission(
                    grant.isWritable() ? KeyPermission.Type.READ_WRITE : KeyPermission.Type.READ,
                    keys.from().toArray(),
                    Objects.requireNonNull(keys.to()).toArray());
            change(new AuthChange.GrantPermission(roleOf(profile), permission));
        }
    }

    private static String roleOf(@Nullable AccessProfile profile) {
        return profile == null ? AuthState.ROOT : "headgate-" + profile;
    }

    boolean hasUser(String name) {
        return name.equals(AuthState.ROOT) || member.keyspace().auth().users().containsKey(name);
    }

    /** Adds a machine's user, and its member as a learner that becomes a voter when it has caught up. */
    void add(EnrolledMachine machine) {
        AccessProfile profile = machine.role().profile();
        if (profile != null && machine.role().isUnattended()) {
            addRole(profile);
        }
        String role = roleOf(profile);
        addUser(machine.name(), role);
        // The user of an adopted machine may have had more.
        AuthUser user = member.keyspace().auth().users().get(machine.name());
        if (user != null) {
            user.roles().stream()
                    .filter(other -> !other.equals(role))
                    .forEach(other -> change(new AuthChange.RevokeRole(machine.name(), other)));
        }
        if (lacksMember(machine)) {
            await(member.change(new MembershipChange.Add(List.of(machine.peerUrl()), /* learner= */ false)));
        }
    }

    /** Returns whether {@link #add} would add a member to the store. */
    boolean lacksMember(EnrolledMachine machine) {
        return machine.role().votes() && memberOf(machine).isEmpty();
    }

    void remove(EnrolledMachine machine) {
        memberOf(machine).ifPresent(info -> await(member.change(new MembershipChange.Remove(info.id()))));
        removeUser(machine.name());
    }

    void removeUser(String name) {
        change(new AuthChange.DeleteUser(name));
    }

    private Optional<MemberInfo> memberOf(EnrolledMachine machine) {
        return member.members().stream()
                .filter(_ -> machine.role().votes())
                .filter(info ->
                        info.name().equals(machine.name()) || info.peerUrls().contains(machine.peerUrl()))
                .findAny();
    }

    private void addUser(String name, String role) {
        change(new AuthChange.AddUser(name, AuthSecret.NONE, /* noPassword= */ true));
        change(new AuthChange.GrantRole(name, role));
    }

    private void change(AuthChange change) {
        Response response = await(member.submitAs(AuthPrincipal.TRUSTED, new Command.ChangeAuth(change)))
                .response();
        if (response instanceof Response.Refused(var refusal)
                && !(refusal instanceof Refusal.Auth(var failure) && DONE.contains(failure))) {
            throw new EnrolmentRejected("the store rejected a change of its users: " + refusal);
        }
    }

    static <T> T await(CompletableFuture<T> result) {
        try {
            return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ChangeRefused refused) {
                throw new EnrolmentRejected(
                        refused.reason() == ChangeRefused.Reason.TOO_MANY
                                ? TOO_MANY
                                : String.valueOf(refused.getMessage()));
            }
            throw EnrolmentRejected.here("the store did not make the change: " + ErrorText.of(e));
        } catch (TimeoutException _) {
            throw EnrolmentRejected.here("the store did not respond. Check that it has a quorum, and try again.");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw EnrolmentRejected.here("the member is stopping");
        }
    }
}
