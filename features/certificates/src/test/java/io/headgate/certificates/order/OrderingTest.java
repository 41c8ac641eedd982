package io.headgate.certificates.order;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.certificates.ca.CaProblem;
import io.headgate.certificates.order.CertificateRow.State;
import io.headgate.certificates.order.ModelAuthority.FailureStyle;
import io.headgate.configuration.model.ChallengeType;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Obtaining a first certificate: challenges, failures, backoff and limits. */
@Tag("slow")
class OrderingTest {
    private static final String NAME = "www.shop.example";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final OrderWorld world = new OrderWorld(2, 0);
    private final ModelAuthority ca = world.ca;
    private final OrderWorld.Node node = world.node(1);

    @Test
    void oneNodeOrdersAndAllServe() {
        world.configure(NAME);
        assertThat(node.row(NAME).state()).isEqualTo(State.PENDING);
        assertThat(node.row(NAME).isOverdue()).isTrue();
        world.run(MINUTE);

        assertThat(ca.orders).hasSize(1);
        assertThat(world.nodes).allSatisfy(each -> {
            assertThat(each.served.values()).containsExactlyElementsOf(ca.issued);
            assertThat(each.challenges).isEmpty();
        });
        assertThat(node.row(NAME).state()).isEqualTo(State.VALID);
        assertThat(node.row(NAME).isOverdue()).isFalse();
        assertThat(node.manager().account(world.issuer())).isPresent();
        assertThat(world.outcomes()).containsExactly("issued");
        assertThat(world.store.entries().values())
                .noneMatch(entry -> entry.json().contains("-key-"));
    }

    @Test
    void onlyANodeWithWorkLeads() throws IOException {
        world.run(MINUTE);
        assertThat(world.leadAttempts).isZero();
        world.configure(NAME);
        // Deleting the expired ledgers is work too.
        world.run(Duration.ofHours(4));
        int attempts = world.leadAttempts;
        world.run(Duration.ofHours(12));

        assertThat(world.leadAttempts).isEqualTo(attempts);
        assertThat(world.store.lead()).as("the lead is free").isPresent();
    }

    @Test
    void aNodeLeadsWhileTheStorageNeedsIt() throws IOException {
        world.storageNeedsLead = true;
        world.run(MINUTE);
        assertThat(world.store.lead()).isEmpty();
        world.storageNeedsLead = false;
        world.run(MINUTE);
        assertThat(world.store.lead()).isPresent();
    }

    @Test
    void aPausedNodeServesButDoesNotLead() {
        world.nodes.forEach(each -> each.manager().pause());
        world.configure(NAME);
        world.run(MINUTE);
        assertThat(world.leadAttempts).isZero();

        world.node(0).manager().resume();
        world.run(MINUTE);
        assertThat(node.served).containsKey(NAME);
    }

    @Test
    void validationWaitsForASecondaryButOnlyForAMinute() {
        world.nodes.forEach(each -> each.hasLaggingSecondary = true);
        world.configure(NAME);
        world.run(Duration.ofSeconds(55));
        assertThat(node.challenges).hasSize(1);
        assertThat(ca.validations).isEmpty();

        world.run(MINUTE);
        assertThat(node.served).containsKey(NAME);
    }

    @Test
    void validationWaitsForEveryNodeAndTheStatusNamesThoseBehind() {
        node.storage().setLagging(true);
        world.configure(NAME);
        world.run(Duration.ofMinutes(2));
        assertThat(ca.validations).isEmpty();
        assertThat(world.node(0).row(NAME).lastError()).endsWith("within 30s: n1");

        node.storage().setLagging(false);
        world.run(MINUTE);
        assertThat(node.served).containsKey(NAME);
        assertThat(ca.orders).hasSize(1);
    }

    @Test
    @Tag("exhaustive")
    void aNodeThatStaysBehindDelaysARenewalOnlyUntilItIsOverdue() {
        world.configure(NAME);
        world.run(MINUTE);
        node.storage().setLagging(true);
        Instant expiry = ca.issued.getFirst().notAfter();
        Instant renewAt = requireNonNull(world.node(0).row(NAME).renewAt());

        world.run(Duration.between(world.now(), renewAt).plusHours(1));
        assertThat(ca.issued).hasSize(1);
        ca.reachesEveryNode = false;
        world.run(Duration.between(renewAt, expiry).dividedBy(5));
        assertThat(ca.issued).hasSize(2);
    }

    @Test
    void aFailedValidationIsFollowedByTheNextType() {
        ca.failsValidation = challenge -> challenge.type() != ChallengeType.DNS_01;
        world.configure(NAME);
        world.run(MINUTE);

        assertThat(ca.validations).containsExactly(NAME + " http-01", NAME + " tls-alpn-01", NAME + " dns-01");
        assertThat(node.failed).containsExactly(NAME, NAME);
        assertThat(node.row(NAME).failures()).isZero();
    }

    @Test
    void aNameAndItsWildcardAreOrderedTogether() {
        world.configure(List.of(viaHook("shop.example"), viaHook("*.shop.example")));
        world.run(Duration.ofSeconds(10));
        assertThat(world.hook.records).hasSize(2);
        assertThat(ca.validations).as("before the propagation delay").isEmpty();
        world.run(MINUTE);

        assertThat(node.served).containsOnlyKeys("shop.example", "*.shop.example");
        assertThat(world.hook.records).isEmpty();
    }

    @Test
    void namesAndTheirWildcardStandInForEachOtherUntilTheNewCertificateExists() {
        world.configure(NAME, "other.example");
        world.run(MINUTE);

        world.configure(List.of(viaHook("*.shop.example")));
        assertThat(node.served).containsOnlyKeys(NAME);
        world.run(MINUTE);
        assertThat(node.served).containsOnlyKeys("*.shop.example");

        world.configure("api.shop.example", NAME);
        assertThat(node.served).containsOnlyKeys("*.shop.example", NAME);
        world.run(MINUTE);
        assertThat(node.served).containsOnlyKeys("api.shop.example", NAME);
    }

    @Test
    void aWildcardWithoutDnsGetsAdvice() {
        world.configure(List.of(new ManagedName("*.shop.example", world.issuer(), List.of(ChallengeType.HTTP_01))));
        world.run(MINUTE);

        CertificateRow row = node.row("*.shop.example");
        assertThat(row.state()).isEqualTo(State.FAILED);
        assertThat(row.lastError()).isEqualTo("the CA offers dns-01, but this configuration answers http-01");
        assertThat(row.advice()).startsWith("A wildcard needs dns-01.");
    }

    @Test
    void slowHooksHoldUpNoOtherName() {
        world.hook.delay = Duration.ofHours(1);
        List<ManagedName> names = new ArrayList<>();
        IntStream.range(0, 2 * WorkLane.CONCURRENCY).forEach(i -> names.add(viaHook("a" + i + ".example")));
        world.configure(names);
        world.run(MINUTE);
        names.add(new ManagedName(NAME, names.getFirst().issuer(), OrderWorld.ALL_TYPES));
        world.configure(names);
        world.run(MINUTE);

        assertThat(world.hook.records).hasSize(WorkLane.CONCURRENCY);
        assertThat(node.served).containsOnlyKeys(NAME);
    }

    @Test
    void aFailingHookCostsNoValidationAndNoOrder() {
        world.hook.isBroken = true;
        world.configure(List.of(viaHook(NAME)));
        world.run(Duration.ofMinutes(10));
        assertThat(node.row(NAME).lastError()).isEqualTo("the DNS command failed: exit status 3");
        assertThat(ca.validations).isEmpty();

        world.hook.isBroken = false;
        world.run(Duration.ofHours(1));
        assertThat(node.served).containsKey(NAME);
        assertThat(ca.orders).hasSize(1);
    }

    @Test
    void removingANameDuringItsOrderRemovesItsRecord() {
        world.configure(List.of(viaHook(NAME)));
        world.run(Duration.ofSeconds(10));
        world.configure();
        world.run(MINUTE);
        assertThat(world.hook.records).isEmpty();
        assertThat(ca.issued).isEmpty();
    }

    @Test
    void aPrivateCaIsBackedOffAcrossRestartsUntilTheSettingsChange() {
        ca.enforcesLimits = false;
        ca.failsValidation = _ -> true;
        world.configure(NAME);
        for (int hour = 0; hour < 24; hour++) {
            world.run(Duration.ofHours(1));
            world.nodes.forEach(OrderWorld.Node::crash);
        }
        world.run(MINUTE);
        assertThat(ca.orders).hasSizeBetween(8, 14);
        assertThat(node.row(NAME).failures()).isEqualTo(ca.orders.size());
        assertThat(node.row(NAME).nextAttempt()).isAfter(world.now());

        ca.failsValidation = _ -> false;
        world.configure(List.of(new ManagedName(NAME, world.issuer(ca, "fixed", null), OrderWorld.ALL_TYPES)));
        world.run(MINUTE);
        assertThat(node.served).containsKey(NAME);
    }

    @Test
    void retryAfterOutlastsRequestsAndSettingsButDelaysNoOtherName() throws IOException {
        Instant allowed = OrderWorld.START.plus(Duration.ofDays(1));
        ca.rejection =
                method -> method.equals("order") ? ModelAuthority.problem(CaProblem.Kind.RATE_LIMITED, allowed) : null;
        world.configure(NAME);
        world.run(MINUTE);
        ca.rejection = _ -> null;
        node.manager().requestRenewal(NAME);
        world.run(MINUTE);
        Issuer changed = world.issuer(ca, "changed", null);
        world.configure(Stream.of(NAME, "other.example")
                .map(name -> new ManagedName(name, changed, OrderWorld.ALL_TYPES))
                .toList());
        world.run(Duration.ofHours(23));

        assertThat(node.served).containsOnlyKeys("other.example");
        assertThat(node.row(NAME).nextAttempt()).isEqualTo(allowed);
        world.run(Duration.ofHours(1));
        assertThat(node.served).containsKey(NAME);
    }

    @Test
    void aCaThatIsDownIsProbedByOneNameAtATime() {
        world.configure(NAME);
        world.run(MINUTE);
        ca.rejection = _ -> ModelAuthority.problem(CaProblem.Kind.UNAVAILABLE, null);
        ca.requests = 0;
        world.configure(names(40, i -> "a" + i + ".example"));
        world.run(Duration.ofHours(1));
        assertThat(ca.requests).isLessThan(WorkLane.CONCURRENCY + 30);
        assertThat(node.manager().status()).allMatch(row -> "the CA reports UNAVAILABLE".equals(row.lastError()));

        ca.rejection = _ -> null;
        world.run(Duration.ofMinutes(20));
        assertThat(node.served).hasSize(40);
    }

    @Test
    void anAccountThatTheCaHasLostIsRegisteredAgainWithItsKey() {
        world.configure(NAME);
        world.run(MINUTE);
        List<String> before = List.copyOf(ca.accounts);
        ca.accounts.clear();
        world.configure(NAME, "a.example", "b.example");
        world.run(MINUTE);

        assertThat(node.served).hasSize(3);
        assertThat(ca.accounts).containsExactlyElementsOf(before);
    }

    @Test
    void rejectedFinalizationsDoNotUseUpTheWeeksCertificates() {
        ca.rejection =
                method -> method.equals("finalize") ? ModelAuthority.problem(CaProblem.Kind.REJECTED, null) : null;
        world.configure(NAME);
        world.run(Duration.ofHours(6));
        assertThat(ca.orders).hasSizeGreaterThan(5);
        ca.rejection = _ -> null;
        world.run(Duration.ofHours(12));
        assertThat(node.served).containsKey(NAME);
    }

    @ParameterizedTest
    @EnumSource(names = {"ERROR_IN_PENDING_ORDER", "RETRY_AFTER_A_DAY"})
    void aValidationThatFailsInAPendingOrderIsFollowedByTheNextType(FailureStyle style) {
        ca.failureStyle = style;
        ca.failsValidation = challenge -> challenge.type() == ChallengeType.HTTP_01;
        world.configure(NAME);
        world.run(Duration.ofSeconds(20));

        assertThat(ca.validations).containsExactly(NAME + " http-01", NAME + " tls-alpn-01");
        assertThat(node.served).containsKey(NAME);
        assertThat(world.events.since(0).getFirst().message())
                .contains(
                        style == FailureStyle.RETRY_AFTER_A_DAY ? "deferred it until 2030-01-02" : "VALIDATION_FAILED");
    }

    @Test
    void aRetryAfterOfADayDelaysAPollByHalfAMinute() {
        ca.issuanceTime = Duration.ofSeconds(5);
        world.configure(NAME);
        world.run(Duration.ofSeconds(40));

        assertThat(world.outcomes()).containsExactly("issued");
    }

    @Test
    void aRequestReplacesAValidationThatMakesNoProgress() throws IOException {
        ca.failureStyle = FailureStyle.SILENCE;
        ca.failsValidation = _ -> true;
        world.configure(NAME);
        world.run(Duration.ofMinutes(3));
        ca.failsValidation = _ -> false;
        node.manager().requestRenewal(NAME);
        world.run(Duration.ofSeconds(10));

        assertThat(world.outcomes()).containsExactly("issued");
    }

    @Test
    void anIssuanceThatHasTimedOutIsContinuedUntilARequestReplacesIt() throws IOException {
        ca.issuanceTime = Duration.ofDays(5);
        world.configure(NAME);
        world.run(Duration.ofMinutes(9));
        assertThat(node.row(NAME).lastError()).isNull();
        world.run(Duration.ofHours(1));
        assertThat(node.row(NAME).lastError()).endsWith("within 10 minutes");
        assertThat(ca.orders).hasSize(1);

        ca.issuanceTime = Duration.ofSeconds(5);
        node.manager().requestRenewal(NAME);
        world.run(MINUTE);
        assertThat(node.served).containsKey(NAME);
        assertThat(ca.orders).hasSize(2);
    }

    @Test
    void aRequestEndsTheBackoffOfAFailingCa() throws IOException {
        ca.rejection = _ -> ModelAuthority.problem(CaProblem.Kind.UNAVAILABLE, null);
        world.configure(names(40, i -> "a" + i + ".example"));
        world.run(Duration.ofHours(1));
        int requests = ca.requests;
        while (ca.requests == requests) {
            world.run(Duration.ofSeconds(10));
        }
        ca.rejection = _ -> null;
        node.manager().requestRenewal("a9.example");
        world.run(Duration.ofSeconds(15));

        assertThat(node.served).containsKey("a9.example");
    }

    @Test
    void namesThatAnotherAccountHadAreIssuedAtOnceBesideNamesThatTheCaRefuses() {
        var single = new OrderWorld(1, 0);
        String[] all = names(280, i -> "a" + i + ".shop.example");
        IntStream.range(0, all.length).filter(i -> i % 7 < 5).forEach(i -> single.ca.certifiedNames.add(all[i]));
        List<String> moved = List.copyOf(single.ca.certifiedNames);
        single.configure(all);
        single.run(Duration.ofMinutes(5));

        assertThat(single.node(0).served.keySet()).containsAll(moved).hasSizeBetween(250, 250 + WorkLane.CONCURRENCY);
        assertThat(single.ca.refused).isNotEmpty().doesNotHaveDuplicates();
        int served = single.node(0).served.size();
        single.run(Duration.ofMinutes(205));
        assertThat(single.node(0).served).hasSizeGreaterThan(served);
    }

    @Test
    void clientsGetFiftyNewCertificatesForADomainAndThenOneEvery202Minutes() throws IOException {
        for (String name : names(53, i -> i < 52 ? "a" + i + ".customer.co.uk" : "z.customer2.co.uk")) {
            node.manager().requestOnDemand(name);
        }
        world.run(Duration.ofMinutes(5));
        assertThat(node.served).hasSize(51).containsKey("z.customer2.co.uk");
        List<CertificateRow> waiting = node.manager().status().stream()
                .filter(row -> row.state() == State.PENDING)
                .toList();
        assertThat(waiting)
                .hasSize(2)
                .allSatisfy(row -> assertThat(row.lastError()).contains("50 new certificates a week"));

        world.run(Duration.ofMinutes(205));
        for (CertificateRow row : waiting) {
            node.manager().requestOnDemand(row.name());
        }
        world.run(MINUTE);
        assertThat(node.served).hasSize(52);
        assertThat(ca.refused).isEmpty();

        ca.certifiedNames.add(waiting.getLast().name());
        for (CertificateRow row : waiting) {
            node.manager().requestRenewal(row.name());
        }
        world.run(MINUTE);
        assertThat(node.served).hasSize(53);
    }

    @ParameterizedTest
    @CsvSource({"LETS_ENCRYPT, 300, 315", "LETS_ENCRYPT_STAGING, 360, 1500"})
    void clientsCannotExceedTheLimitOnNewOrders(PublishedLimits limits, int least, int most) throws IOException {
        var single = new OrderWorld(1, 0);
        single.ca.limits = limits;
        single.ca.rejection =
                method -> method.equals("status") ? ModelAuthority.problem(CaProblem.Kind.REJECTED, null) : null;
        for (String name : names(90, i -> "a.customer" + i + ".example")) {
            single.node(0).manager().requestOnDemand(name);
        }
        single.run(Duration.ofMinutes(9));

        assertThat(single.ca.orders).hasSizeBetween(least, most);
        assertThat(single.ca.refused).isEmpty();
    }

    @Test
    void onlyARequestRunsIntoTheCasLimitOnFailedValidations() throws IOException {
        ca.failsValidation = _ -> true;
        world.configure("shop.example", "*.shop.example");
        world.run(Duration.ofMinutes(10));
        assertThat(ca.validations).hasSize(5);
        assertThat(ca.refused).isEmpty();

        for (int minute = 0; minute < 48; minute++) {
            node.manager().requestRenewal("shop.example");
            world.run(MINUTE);
        }
        assertThat(ca.refused).isNotEmpty();
        assertThat(ca.validations).hasSizeBetween(9, 14);
    }

    @Test
    void aLedgerWhoseUsesLastAWholeWeekRefillsContinuouslyFromItsNextUse() {
        Instant now = OrderWorld.START;
        var stored = new Stored.Ledger(IntStream.range(0, 49)
                .mapToObj(i -> new Stored.Use("old" + i, now.plus(Duration.ofDays(7))))
                .toList());

        Stored.Ledger full = CaLimit.DOMAIN.use(stored, PublishedLimits.LETS_ENCRYPT, "new", now);

        assertThat(CaLimit.DOMAIN.opensAt(full, PublishedLimits.LETS_ENCRYPT))
                .isBetween(now.plus(Duration.ofMinutes(201)), now.plus(Duration.ofMinutes(205)));
    }

    @Test
    void aStoreOutageIsInTheStatus() {
        world.nodes.forEach(each -> each.setConnected(false));
        world.configure(NAME);
        world.run(MINUTE);
        assertThat(node.row(NAME).lastError()).isEqualTo("the store is unavailable");
        assertThat(ca.requests).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "www.shop.example, shop.example",
        "*.a.b.shop.example, shop.example",
        "*.shop.example, shop.example",
        "www.shop.co.uk, shop.co.uk",
        "www.shop.co.de, co.de",
        "co.uk, co.uk",
        "localhost, localhost",
        "192.0.2.1, 192.0.2.1",
        "2001:db8::1, 2001:"
    })
    void registeredDomainsAreApproximated(String name, String domain) {
        assertThat(RegisteredDomain.of(name)).isEqualTo(domain);
    }

    private ManagedName viaHook(String name) {
        return new ManagedName(name, world.issuer(ca, "settings", world.hook), List.of(ChallengeType.DNS_01));
    }

    private static String[] names(int count, IntFunction<String> name) {
        return IntStream.range(0, count).mapToObj(name).toArray(String[]::new);
    }
}
