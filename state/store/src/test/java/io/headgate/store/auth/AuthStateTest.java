package io.headgate.store.auth;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuthStateTest {
    private static final int KEYS = 8;
    private static final AuthSecret SECRET = new AuthSecret(new byte[] {'s', 'e', 'c'});

    /** Keys are single bytes, and an end of 0 is no end. */
    private static KeyPermission permission(TestCase tc) {
        return new KeyPermission(
                tc.draw(sampledFrom(List.of(KeyPermission.Type.values())), "type"),
                key(tc.draw(integers(1, KEYS), "from")),
                key(tc.draw(integers(0, KEYS), "to")));
    }

    private static byte[] key(int key) {
        return new byte[] {(byte) key};
    }

    @HegelTest
    void aRangeIsCoveredExactlyIfEachOfItsKeysIsInSomePermission(TestCase tc) {
        List<KeyPermission> permissions = new ArrayList<>();
        for (int left = tc.draw(integers(0, 5), "count"); left > 0; left--) {
            permissions.add(permission(tc));
        }
        var permitted = new PermittedKeys(permissions);
        for (int from = 0; from <= KEYS; from++) {
            for (int to = from + 1; to <= KEYS + 1; to++) {
                boolean expected = IntStream.range(from, to)
                        .allMatch(key -> permissions.stream()
                                .anyMatch(each ->
                                        each.key()[0] <= key && (each.rangeEnd()[0] == 0 || key < each.rangeEnd()[0])));
                assertThat(permitted.covers(key(from), to > KEYS ? null : key(to)))
                        .isEqualTo(expected);
            }
            assertThat(Arrays.equals(permitted.firstDenied(key(from)), key(from)))
                    .isNotEqualTo(permitted.covers(key(from), key(from + 1)));
        }
    }

    @HegelTest
    void changesSurviveTheirEncodingAndTheRecordsFollowThem(TestCase tc) {
        AuthState state = AuthState.INITIAL;
        var records = AuthRecords.of(state);
        assertThat(records).isEmpty();
        for (int step = 0; step < 30; step++) {
            AuthChange change = change(tc);
            assertThat(AuthCodec.decodeChange(AuthCodec.encode(change))).isEqualTo(change);
            if (state.apply(change) instanceof AuthState.Outcome.Changed(var next)) {
                AuthRecords.diff(state, next, records::put, records::remove);
                state = next;
            }
        }
        var stored = new AuthRecords();
        records.forEach(stored::add);
        assertThat(stored.build()).isEqualTo(state).hasSameHashCodeAs(state.withTokenKey(AuthSecret.NONE));
        assertThat(stored.build().bytes()).isEqualTo(state.bytes());
    }

    private static AuthChange change(TestCase tc) {
        String user = tc.draw(sampledFrom(List.of("root", "zoë")), "user");
        String role = tc.draw(sampledFrom(List.of("root", "zoë")), "role");
        KeyPermission permission = permission(tc);
        return tc.draw(
                sampledFrom(List.<AuthChange>of(
                        new AuthChange.AddUser(user, SECRET, /* noPassword= */ false),
                        new AuthChange.GrantRole(user, role),
                        new AuthChange.Enable(SECRET),
                        new AuthChange.AddRole(role),
                        new AuthChange.GrantPermission(role, permission),
                        new AuthChange.Disable(),
                        new AuthChange.OfferTokenKey(SECRET),
                        new AuthChange.DeleteUser(user),
                        new AuthChange.ChangePassword(user, AuthSecret.NONE),
                        new AuthChange.RevokeRole(user, role),
                        new AuthChange.DeleteRole(role),
                        new AuthChange.RevokePermission(role, permission))),
                "change");
    }

    @Test
    void namesAndRolesHaveLimits() {
        assertThat(AuthState.INITIAL.apply(new AuthChange.AddRole("é".repeat(AuthState.MAX_NAME_BYTES / 2 + 1))))
                .isEqualTo(new AuthState.Outcome.Rejected(AuthFailure.NAME_TOO_LONG));
        var state = AuthState.of(/* isEnabled= */ false, 2, List.of(), List.of(new AuthRole("app", List.of())));
        var huge = new KeyPermission(KeyPermission.Type.READ, new byte[AuthState.MAX_RECORD_BYTES], new byte[0]);
        assertThat(state.apply(new AuthChange.GrantPermission("app", huge)))
                .isEqualTo(new AuthState.Outcome.Rejected(AuthFailure.TOO_LARGE));
    }

    @Test
    void secretsAreNotPrinted() {
        assertThat(new AuthChange.AddUser("app", SECRET, /* noPassword= */ false))
                .hasToString("AddUser[user=app, passwordHash=(hidden), noPassword=false]");
    }
}
