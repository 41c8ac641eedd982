package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.wire.DnsName;
import java.util.List;
import java.util.function.Predicate;

/**
 * The public part of a zone's keys. It consists of strings, numbers, enums, lists and records, whose names are its
 * stored form.
 *
 * @param format {@link #FORMAT}
 * @param zone the apex, with its final dot
 * @param revision rises with every change; of two copies, the one with the higher revision is valid
 * @param generation rises with every change that nodes have to confirm; at least 1
 * @param phaseEpochSecond the start of the phase
 * @param unsigning whether the removal of the DS records is requested; the phase does not advance meanwhile
 * @param rollRequested whether a rollover starts as soon as it can
 * @param anchorsConfirmed whether the operator has confirmed that validators trust the newest key
 * @param enabled whether the configuration enabled signing at the last step
 * @param settings the last configured settings
 * @param keys the last is the newest key that Headgate has generated; empty only in {@link KeyPhase#UNSIGNED}
 */
public record KeyState(
        int format,
        String zone,
        long revision,
        long generation,
        KeyPhase phase,
        long phaseEpochSecond,
        boolean unsigning,
        boolean rollRequested,
        boolean anchorsConfirmed,
        boolean enabled,
        RolloverSettings settings,
        List<KeyEntry> keys,
        WaitState waiting) {
    public static final int FORMAT = 1;

    public KeyState {
        keys = List.copyOf(keys);
        if (format != FORMAT) {
            throw new IllegalArgumentException(
                    "the keys of " + zone + " have format " + format + " (expected: " + FORMAT + ")");
        }
        if (keys.isEmpty() != (phase == KeyPhase.UNSIGNED)) {
            throw new IllegalArgumentException(zone + " has " + keys.size() + " keys in phase " + phase);
        }
    }

    public DnsName apex() {
        return DnsName.parse(zone);
    }

    /** Returns the keys of the CDS and CDNSKEY records. */
    public List<DnsKey> offered() {
        boolean offers = !unsigning && (phase == KeyPhase.ACTIVE || phase == KeyPhase.SWITCHING);
        return offers ? List.of(newest().key()) : List.of();
    }

    KeyEntry newest() {
        return keys.getLast();
    }

    List<DnsKey> keysThat(Predicate<KeyEntry> condition) {
        return keys.stream().filter(condition).map(KeyEntry::key).toList();
    }
}
