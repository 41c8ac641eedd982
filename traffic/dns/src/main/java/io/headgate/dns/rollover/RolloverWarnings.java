package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.rollover.DelegationView.Server;
import io.headgate.dns.rollover.RolloverStatus.Warning;
import io.headgate.dns.rollover.RolloverStatus.Warning.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the conditions of a zone that need an operator's attention. Confined to one step. */
final class RolloverWarnings {
    private static final long SERVER_DELAY_SECONDS = 86_400;

    /** Registries that scan CDS records take up to three days for a change, and a week for the first DS record. */
    private static final long PARENT_DELAY_SECONDS = 7 * 86_400;

    private final List<Warning> warnings = new ArrayList<>();
    private final KeyEvidence evidence;
    private final KeyState state;
    private final long nowEpochSecond;

    private RolloverWarnings(KeyEvidence evidence, long nowEpochSecond) {
        this.evidence = evidence;
        this.nowEpochSecond = nowEpochSecond;
        state = evidence.state;
    }

    static List<Warning> of(KeyEvidence evidence, PhaseWait wait, long nowEpochSecond) {
        var found = new RolloverWarnings(evidence, nowEpochSecond);
        found.checkDs();
        found.checkServers();
        found.checkDelays(wait);
        found.checkState();
        return found.warnings;
    }

    private void warn(Kind kind, String text) {
        warnings.add(new Warning(kind, text));
    }

    private boolean isSharing() {
        return state.phase() == KeyPhase.SHARING_KEYS || state.phase() == KeyPhase.SHARING_DS;
    }

    private void checkDs() {
        List<DelegationSigner> all = evidence.parentDs();
        List<DelegationSigner> unknown =
                all.stream().filter(ds -> !evidence.isKnown(ds)).toList();
        boolean broken = evidence.view.parents().stream()
                .anyMatch(
                        parent -> !parent.ds().isEmpty() && parent.ds().stream().noneMatch(evidence::leadsToSigner));
        // While keys are exchanged, only the other provider is meant to be in the delegation.
        if (broken && !(isSharing() && unknown.size() < all.size())) {
            warn(
                    Kind.NO_MATCHING_DS,
                    "The parent has DS records for " + keys(all) + ", but Headgate signs with none of them, so"
                            + " validating resolvers reject its answers. Import the previous provider's keys with"
                            + " `headgate dnssec import`, or correct the DS records.");
        } else if (!unknown.isEmpty()) {
            warn(
                    Kind.UNKNOWN_DS,
                    "The parent has a DS record for " + keys(unknown) + " whose digest matches no key of the zone."
                            + " A rollover finishes only after that record is removed.");
        }
        boolean offered = state.phase() == KeyPhase.ACTIVE && !state.unsigning();
        if (offered
                && all.isEmpty()
                && state.settings().hasParent()
                && evidence.parentIsKnown()
                && hasLasted(state.phaseEpochSecond(), PARENT_DELAY_SECONDS)) {
            warn(
                    Kind.NO_DS,
                    "The parent has no DS record, although it has been offered since "
                            + RolloverReport.shown(state.phaseEpochSecond())
                            + ". Resolvers do not validate the zone, and its key is not replaced automatically.");
        }
    }

    private static String keys(List<DelegationSigner> records) {
        Set<Integer> tags = records.stream().map(DelegationSigner::keyTag).collect(Collectors.toSet());
        return KeyEvidence.named(tags);
    }

    private void checkServers() {
        if (!state.offered().isEmpty() || evidence.parentDs().stream().anyMatch(evidence::leadsToSigner)) {
            for (Server server : evidence.view.servers()) {
                if (!evidence.isCompatible(server)) {
                    warn(
                            Kind.INCOMPATIBLE_SERVER,
                            server.label() + " signs with " + KeyEvidence.named(server.zoneSigners())
                                    + ", and its keys differ from Headgate's, so resolvers that use both may reject"
                                    + " answers. Update the server, or import the keys that it uses.");
                }
            }
        }
        for (String name : evidence.view.unchecked()) {
            warn(
                    Kind.UNCHECKED_SERVER,
                    name + " is not checked, because this host has no route to any of its addresses."
                            + " Rollovers do not wait for it.");
        }
        if (isSharing()
                && state.keys().stream()
                        .anyMatch(key -> key.algorithm() != state.newest().algorithm())) {
            warn(
                    Kind.ALGORITHM_MISMATCH,
                    "The other provider does not sign with algorithm "
                            + state.newest().algorithm() + " alone."
                            + " Validators that require every algorithm of the DS records will reject answers during"
                            + " the move. Import the private keys instead, or change the algorithm there first.");
        }
    }

    private void checkDelays(PhaseWait wait) {
        WaitState waiting = wait.continued();
        if (hasLasted(waiting.serversBlockEpochSecond(), SERVER_DELAY_SECONDS)) {
            String blockers = Stream.concat(wait.nodeBlockers.stream(), wait.serverBlockers.stream())
                    .collect(Collectors.joining("; "));
            warn(
                    Kind.STUCK_ON_SERVER,
                    "The next step has been held up since " + RolloverReport.shown(waiting.serversBlockEpochSecond())
                            + ": " + blockers + ".");
        }
        if (state.phase() != KeyPhase.UNSIGNED && hasLasted(waiting.parentBlocksEpochSecond(), PARENT_DELAY_SECONDS)) {
            warn(
                    Kind.STUCK_ON_PARENT,
                    "Headgate has been waiting for the parent since "
                            + RolloverReport.shown(waiting.parentBlocksEpochSecond()) + ": "
                            + String.join("; ", wait.parentBlockers) + ".");
        }
    }

    private boolean hasLasted(long sinceEpochSecond, long seconds) {
        return sinceEpochSecond != WaitState.NEVER && nowEpochSecond - sinceEpochSecond >= seconds;
    }

    private void checkState() {
        for (NodeKeyReport node : evidence.nodes) {
            if (node.generation() > state.generation()) {
                warn(
                        Kind.STATE_BEHIND,
                        "Node " + node.node() + " has generation " + node.generation() + " of the keys, but the store"
                                + " has " + state.generation() + ". The store may have been restored from a backup.");
            }
        }
        boolean unsigned = state.phase() == KeyPhase.UNSIGNED;
        if (unsigned && state.enabled()) {
            warn(
                    Kind.SETTING_IGNORED,
                    "The zone was unsigned on request, but its configuration still enables DNSSEC."
                            + " Remove the setting, or run `headgate dnssec sign`.");
        } else if (!unsigned && !state.unsigning() && !state.enabled()) {
            warn(
                    Kind.SETTING_IGNORED,
                    "The zone stays signed although its configuration does not enable DNSSEC."
                            + " Restore the setting, or run `headgate dnssec unsign`.");
        }
    }
}
