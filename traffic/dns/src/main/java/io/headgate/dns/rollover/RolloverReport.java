package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.rollover.RolloverStatus.Action;
import io.headgate.dns.rollover.RolloverStatus.WaitingFor;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the result of one step to the operator. Immutable. */
final class RolloverReport {
    private final KeyEvidence evidence;
    private final KeyState state;
    private final PhaseWait wait;
    private final long nowEpochSecond;

    RolloverReport(KeyEvidence evidence, PhaseWait wait, long nowEpochSecond) {
        this.evidence = evidence;
        this.wait = wait;
        this.nowEpochSecond = nowEpochSecond;
        state = evidence.state;
    }

    static String shown(long epochSecond) {
        return Instant.ofEpochSecond(epochSecond).toString();
    }

    RolloverStatus status() {
        WaitingFor waitingFor = waitingFor();
        List<String> blockers = wait.isPending()
                ? Stream.of(wait.nodeBlockers, wait.serverBlockers, wait.parentBlockers)
                        .flatMap(List::stream)
                        .toList()
                : evidence.view.parentFailures();
        long until = until(waitingFor);
        List<DnsKey> safe = safeKeys();
        return new RolloverStatus(
                waitingFor,
                activity() + outlook(waitingFor, until) + ".",
                blockers,
                until,
                action(),
                safe.stream().map(key -> key.ds(state.apex()).toString()).toList(),
                safe.stream().map(DnsKey::toString).toList(),
                parentDs(_ -> true),
                evidence.isSecure(),
                RolloverWarnings.of(evidence, wait, nowEpochSecond));
    }

    /** Returns the newest key if the parent may have its DS record. */
    private List<DnsKey> safeKeys() {
        boolean shared = !state.unsigning()
                && keepsProvidersDs()
                && (state.phase() == KeyPhase.SHARING_DS || (state.phase() == KeyPhase.MOVING && hasOnlyPublicKeys()));
        if (shared) {
            return List.of(state.newest().key());
        }
        return wouldBreakAServer() ? List.of() : state.offered();
    }

    /** Returns whether a server that does not sign has appeared between the offer and the first DS record. */
    private boolean wouldBreakAServer() {
        return evidence.parentDs().isEmpty()
                && !evidence.view.servers().stream().allMatch(evidence::isCompatible);
    }

    /** Returns whether Headgate's DS record would not be the only one, which would make the other provider bogus. */
    private boolean keepsProvidersDs() {
        return !evidence.lacksDs()
                && evidence.view.parents().stream()
                        .noneMatch(parent -> parent.ds().isEmpty());
    }

    private boolean hasOnlyPublicKeys() {
        return state.keys().stream().noneMatch(key -> key.origin() == KeyEntry.Origin.IMPORTED);
    }

    private WaitingFor waitingFor() {
        if (!wait.isPending()) {
            boolean awaitsDs =
                    state.phase() == KeyPhase.ACTIVE && state.settings().hasParent() && !evidence.isSecure();
            return awaitsDs ? WaitingFor.PARENT : WaitingFor.NOTHING;
        }
        if (!wait.nodeBlockers.isEmpty()) {
            return WaitingFor.NODES;
        }
        if (!wait.serverBlockers.isEmpty()) {
            return WaitingFor.NAME_SERVERS;
        }
        return wait.parentBlockers.isEmpty() ? WaitingFor.CACHES : WaitingFor.PARENT;
    }

    private long until(WaitingFor waitingFor) {
        if (waitingFor == WaitingFor.CACHES) {
            return wait.epochSecondIn(wait.remainingMillis());
        }
        long lifetime = state.settings().lifetimeSeconds();
        boolean scheduled = !wait.isPending() && state.phase() == KeyPhase.ACTIVE && evidence.isSecure();
        return scheduled && lifetime > 0 ? state.newest().createdEpochSecond() + lifetime : 0;
    }

    private String activity() {
        if (state.unsigning()) {
            return "Unsigning";
        }
        return switch (state.phase()) {
            case UNSIGNED -> "Unsigned";
            case SIGNING -> "Signing with key " + tag() + ", whose DS record is not offered yet";
            case ACTIVE -> "Signed with key " + tag() + (wait.isPending() ? ", which is due for a rollover" : "");
            case PUBLISHING -> "Publishing the new key " + tag();
            case SWITCHING -> "Switching to key " + tag();
            case SHARING_KEYS -> "Moving in: exchanging keys with the other provider";
            case SHARING_DS -> "Moving in: adding the DS record of key " + tag();
            case MOVING -> "Moving in: changing the delegation";
        };
    }

    private int tag() {
        return state.newest().key().tag();
    }

    private String outlook(WaitingFor waitingFor, long until) {
        return switch (waitingFor) {
            case NOTHING -> until == 0 ? "" : "; the next rollover starts at " + shown(until);
            case NODES -> "; waiting for nodes";
            case NAME_SERVERS -> "; waiting for name servers";
            case PARENT -> state.settings().hasParent() ? "; waiting for the parent" : "; waiting for confirmation";
            case CACHES ->
                "; waiting until " + shown(until) + " for cached records to expire"
                        + (wait.awaitsFormerServers() ? ", including NS records that may name other servers" : "");
        };
    }

    private Action action() {
        if (state.unsigning()) {
            return changeDs(List.of(), parentDs(evidence::preventsUnsigning), "");
        }
        if (!state.offered().isEmpty() && wouldBreakAServer()) {
            return Action.NONE;
        }
        return switch (state.phase()) {
            case UNSIGNED, PUBLISHING -> Action.NONE;
            case SIGNING -> parentDs(_ -> true).isEmpty() || hasUsableDs() ? Action.NONE : importKeys();
            case ACTIVE -> changeDs(missingDs(), parentDs(ds -> !evidence.isNewest(ds)), "");
            case SWITCHING ->
                needsAnchors() ? updateAnchors() : changeDs(missingDs(), parentDs(ds -> !evidence.isNewest(ds)), "");
            case SHARING_KEYS -> evidence.lacksDs() ? Action.NONE : addDnskey();
            case SHARING_DS -> keepsProvidersDs() ? addDs() : Action.NONE;
            case MOVING -> changeDelegation();
        };
    }

    private boolean hasUsableDs() {
        return evidence.parentDs().stream().anyMatch(evidence::leadsToSigner);
    }

    private List<String> parentDs(Predicate<DelegationSigner> condition) {
        return evidence.parentDs().stream()
                .filter(condition)
                .map(DelegationSigner::toString)
                .toList();
    }

    private List<String> newestDs() {
        return List.of(state.newest().key().ds(state.apex()).toString());
    }

    private List<String> missingDs() {
        boolean present = evidence.view.parents().stream().allMatch(evidence::hasNewest)
                && (evidence.parentIsKnown() || !evidence.view.parents().isEmpty());
        return present ? List.of() : newestDs();
    }

    private Action changeDs(List<String> add, List<String> remove, String advice) {
        if (add.isEmpty() && remove.isEmpty()) {
            return Action.NONE;
        }
        String adding = add.isEmpty() ? "" : "add " + records("DS", add);
        String removing = remove.isEmpty() ? "" : "remove " + records("DS", remove);
        String text = "At the parent or registrar, " + adding + (add.isEmpty() || remove.isEmpty() ? "" : ", then ")
                + removing + "." + advice;
        boolean signalled = state.unsigning() || !state.offered().isEmpty();
        return new Action(
                Action.Kind.CHANGE_DS,
                text + (signalled ? " A parent that scans CDS records does this by itself." : ""),
                add,
                remove);
    }

    private String records(String type, List<String> data) {
        return data.stream()
                .map(one -> "`" + state.zone() + " " + type + " " + one + "`")
                .collect(Collectors.joining(" and "));
    }

    private boolean needsAnchors() {
        return evidence.parentIsKnown() && evidence.parentDs().isEmpty() && !state.anchorsConfirmed();
    }

    private Action updateAnchors() {
        String anchor = records("DS", newestDs());
        String text = state.settings().hasParent()
                ? "The parent has no DS record. Add " + anchor + " there, or add it to every validator's trust anchors"
                : "Add " + anchor + " to every validator's trust anchors";
        return new Action(
                Action.Kind.UPDATE_TRUST_ANCHORS, text + " and run `headgate dnssec confirm`.", newestDs(), List.of());
    }

    private static Action importKeys() {
        return new Action(
                Action.Kind.IMPORT_KEYS,
                "Import the previous provider's keys with `headgate dnssec import` before the zone is delegated to"
                        + " Headgate, or remove the DS records at the parent.",
                List.of(),
                List.of());
    }

    private Action addDs() {
        return needsAnchors()
                ? updateAnchors()
                : changeDs(missingDs(), List.of(), " Keep the other provider's DS records and NS records.");
    }

    private Action addDnskey() {
        List<DnsKey> signers = state.keysThat(KeyEntry::signsZone);
        if (evidence.view.servers().stream()
                .allMatch(
                        server -> evidence.isOurs(server) || server.published().containsAll(signers))) {
            return Action.NONE;
        }
        List<String> add = signers.stream().map(DnsKey::toString).toList();
        return new Action(
                Action.Kind.ADD_DNSKEY,
                "At the other provider, add " + records("DNSKEY", add) + ". Do not change the delegation yet.",
                add,
                List.of());
    }

    /** The advice is withheld while a server of either provider would give answers that fail validation. */
    private Action changeDelegation() {
        List<DelegationView.Server> servers = evidence.view.servers();
        boolean ready = wait.nodeBlockers.isEmpty()
                && evidence.parentIsKnown()
                && evidence.view.serverFailures().isEmpty()
                && (evidence.parentDs().isEmpty()
                        || (evidence.isSecure() && servers.stream().allMatch(this::isReady)));
        if (!ready || servers.stream().allMatch(evidence::isOurs)) {
            return Action.NONE;
        }
        return new Action(
                Action.Kind.CHANGE_DELEGATION,
                "Change the NS records at the parent, at the other provider and in this zone to Headgate's name"
                        + " servers. Keep the DS records, and keep the other provider's servers running.",
                List.of(),
                List.of());
    }

    private boolean isReady(DelegationView.Server server) {
        return evidence.isOurs(server) ? evidence.objection(server).isEmpty() : evidence.isCompatible(server);
    }
}
