package io.headgate.node.dnssec;

import io.headgate.configuration.model.ZoneConfig;
import io.headgate.dns.rollover.KeyEntry;
import io.headgate.dns.rollover.KeyRing;
import io.headgate.dns.rollover.KeyState;
import io.headgate.dns.rollover.RolloverSettings;
import io.headgate.dns.rollover.RolloverStatus;
import io.headgate.dns.rollover.RolloverStatus.Action;
import io.headgate.dns.rollover.RolloverStatus.Warning;
import io.headgate.dns.wire.DnsName;
import io.headgate.node.dnssec.DnssecEntries.Progress;
import io.headgate.node.dnssec.SignedZoneRow.Advice;
import io.headgate.node.dnssec.SignedZoneRow.Records;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Builds the status rows of zones. A {@link ServedZone} is null for a zone that this node does not serve. */
final class SignedZoneRows {
    static final String UNAVAILABLE = "unavailable";

    private SignedZoneRows() {}

    static SignedZoneRow unavailable(DnsName apex, @Nullable ServedZone zone, String reason) {
        return withoutKeys(apex, zone, UNAVAILABLE, idle("This node has no usable keys.", List.of(reason)));
    }

    static SignedZoneRow of(DnsName apex, @Nullable ServedZone zone, @Nullable KeyRing ring, @Nullable Progress last) {
        if (ring == null) {
            return withoutKeys(apex, zone, "pending", idle("The zone is unsigned until its key is stored.", List.of()));
        }
        KeyState state = ring.state();
        Progress progress = zone == null ? null : last;
        RolloverStatus status = progress == null ? null : progress.status();
        return new SignedZoneRow(
                apex.withoutDot(),
                state(state),
                zone != null,
                status != null && status.secure(),
                state.keys().stream().map(SignedZoneRows::describe).toList(),
                state.keys().isEmpty() ? null : time(state.keys().getLast().createdEpochSecond()),
                time(state.phaseEpochSecond()),
                zone == null || status == null ? unchecked(state, zone) : advice(apex, zone, status),
                status == null ? Records.NONE : new Records(status.ds(), status.dnskeys(), status.parentDs()),
                progress == null ? null : time(progress.checkedEpochSecond()));
    }

    private static Advice unchecked(KeyState state, @Nullable ServedZone zone) {
        if (zone != null) {
            return idle(
                    (state.rollRequested() ? "A rollover is requested. " : "")
                            + "The parent and the name servers have not been checked since the last change.",
                    List.of());
        }
        return new Advice(
                "nothing",
                /* until= */ null,
                "The configuration lacks this zone. Its keys are kept, and are used once it is added.",
                List.of(),
                state.settings().equals(RolloverSettings.UNSERVED)
                        ? "Add the zone to the configuration, with dnssec: true."
                        : null,
                List.of(),
                /* isBogus= */ false);
    }

    private static SignedZoneRow withoutKeys(DnsName apex, @Nullable ServedZone zone, String state, Advice advice) {
        return new SignedZoneRow(
                apex.withoutDot(),
                state,
                zone != null,
                /* isSecure= */ false,
                List.of(),
                /* keyCreated= */ null,
                /* stateSince= */ null,
                advice,
                Records.NONE,
                /* checked= */ null);
    }

    private static Advice idle(String summary, List<String> warnings) {
        return new Advice(
                "nothing", /* until= */ null, summary, List.of(), /* nextStep= */ null, warnings, /* isBogus= */ false);
    }

    private static Advice advice(DnsName apex, ServedZone zone, RolloverStatus status) {
        return new Advice(
                word(status.waitingFor()),
                time(status.untilEpochSecond()),
                status.summary(),
                status.blockers(),
                nextStep(apex, zone.enclosing(), status.action()),
                status.warnings().stream().map(Warning::text).toList(),
                status.warnings().stream().anyMatch(warning -> warning.kind() == Warning.Kind.NO_MATCHING_DS));
    }

    private static @Nullable String nextStep(DnsName apex, @Nullable ZoneConfig enclosing, Action action) {
        if (action.kind() == Action.Kind.NONE) {
            return null;
        }
        if (action.kind() != Action.Kind.CHANGE_DS || enclosing == null) {
            return action.text();
        }
        return action.text() + " Headgate serves " + enclosing.zone().apex().withoutDot()
                + " too. If that is the parent, edit the DS records of " + apex.withoutDot() + " in its configuration"
                + (enclosing.file() == null ? "." : " or zone file.");
    }

    static String state(KeyState state) {
        return state.unsigning() ? "unsigning" : word(state.phase());
    }

    private static String describe(KeyEntry key) {
        List<String> parts = new ArrayList<>(List.of("algorithm " + key.algorithm(), word(key.origin())));
        if (key.published()) {
            parts.add("published");
        }
        if (key.signsKeys() || key.signsZone()) {
            parts.add(key.signsKeys() && key.signsZone() ? "signs all" : key.signsKeys() ? "signs keys" : "signs zone");
        }
        return key.key().tag() + " (" + String.join(", ", parts) + ")";
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static @Nullable Instant time(long epochSecond) {
        return epochSecond == 0 ? null : Instant.ofEpochSecond(epochSecond);
    }
}
