package io.headgate.member.enrolment;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Runs random histories of tokens, joins, renewals, removals and rotations, and checks them from the outside. */
final class EnrolmentSimulationTest {
    private static final List<String> KEYS =
            Stream.generate(EnrolmentSimulationTest::newKey).limit(5).toList();
    private static final List<MachineRole> ROLES = List.of(MachineRole.MEMBER, MachineRole.NODE);

    private static String newKey() {
        try {
            return EnrolledMachine.text(
                    KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ClusterCa ca(int id) {
        return new ClusterCa(String.valueOf(id), "", "", new TreeMap<>());
    }

    /** The cluster, and what an observer has seen of it. */
    private static final class History {
        private final TestCase tc;
        private final List<JoinToken> tokens = new ArrayList<>();
        private final Map<JoinToken, Instant> expiries = new HashMap<>();
        private final Map<JoinToken, Set<String>> admitted = new HashMap<>();
        private final Set<String> removedKeys = new HashSet<>();

        /** The CA of the certificate that each machine has, whether or not it has reported that. */
        private final Map<String, String> held = new TreeMap<>();

        private EnrolmentState state = EnrolmentState.EMPTY.withAuthorities(List.of(ca(0)));
        private Instant now = Instant.EPOCH;

        History(TestCase tc) {
            this.tc = tc;
        }

        private <T> T pick(Collection<T> all) {
            return List.copyOf(all).get(tc.draw(integers(0, all.size() - 1), "index"));
        }

        void step(int number) {
            int action = tc.draw(integers(0, 11), "action");
            if (action < 2 || tokens.isEmpty()) {
                createToken(number);
            } else if (action < 5 || held.isEmpty()) {
                join();
            } else if (action < 8) {
                renew(pick(held.keySet()));
            } else if (action == 8) {
                remove(pick(held.keySet()));
            } else if (action == 9) {
                now = now.plusSeconds(40);
            } else if (!state.isRotating()) {
                state = state.withAuthorities(List.of(state.newestCa(), ca(number + 1)));
            } else if (action == 11) {
                finish();
            }
        }

        private void createToken(int number) {
            var token = JoinToken.generate(pick(ROLES), "0".repeat(64), new Random(number));
            tokens.add(token);
            expiries.put(token, now.plusSeconds(60));
            state = state.withToken(
                    token.id(),
                    new EnrolmentState.Token(
                            token.role(),
                            token.secretHash(),
                            now.getEpochSecond() + 60,
                            2,
                            "ops",
                            state.newestCa().id()),
                    now);
        }

        private void join() {
            JoinToken token = pick(tokens);
            String key = pick(KEYS);
            int host = tc.draw(integers(1, 4), "host");
            var machine = new EnrolledMachine("m" + host, pick(ROLES), null, "192.0.2." + host, 1, 2, key);
            EnrolmentState.Entry before = state.machines().get(machine.name());
            state = state.join(token, machine, now);

            assertThat(machine.role()).isEqualTo(token.role());
            assertThat(now).isBefore(expiries.get(token));
            assertThat(removedKeys).doesNotContain(key);
            assertThat(before == null || before.machine().equals(machine)).isTrue();
            Set<String> users = admitted.computeIfAbsent(token, _ -> new HashSet<>());
            users.add(key);
            assertThat(users).hasSizeLessThanOrEqualTo(2);
            assertThat(state.join(token, machine, now)).isEqualTo(state);
            held.put(machine.name(), state.newestCa().id());
        }

        /** A machine gets a certificate with one call, and reports it with the next. */
        private void renew(String name) {
            String newest = state.newestCa().id();
            if (newest.equals(held.put(name, newest))) {
                state = state.confirm(name, newest, now);
            }
        }

        private void remove(String name) {
            removedKeys.add(state.required(name).machine().publicKey());
            held.remove(name);
            state = state.remove(name);
        }

        private void finish() {
            state = state.retire();
            held.entrySet()
                    .removeIf(each ->
                            !state.required(each.getKey()).machine().role().votes()
                                    && !each.getValue().equals(state.newestCa().id()));
        }
    }

    @HegelTest(testCases = 300)
    void noTokenAdmitsMoreThanItAllowsAndNoRotationLocksAMachineOut(TestCase tc) {
        var history = new History(tc);
        for (int number = 0; number < 40; number++) {
            try {
                history.step(number);
            } catch (EnrolmentRejected _) {
                continue; // The state is unchanged.
            }
            List<String> trusted = history.state.trust().authorities().stream()
                    .map(ClusterCa::id)
                    .toList();
            assertThat(history.held.values()).isSubsetOf(trusted);
            assertThat(history.state.tokens().values()).allMatch(token -> trusted.contains(token.ca()));
        }
    }
}
