package io.headgate.fleet.sealed;

import io.headgate.fleet.config.ConfigRepository;
import io.headgate.store.Bytes;
import io.headgate.store.Store;
import io.headgate.telemetry.NodeEvent;
import java.util.List;

/** The features that store entries. Each has its own keys in the store, writer, directories, tasks and messages. */
public enum EntryNamespace {
    CERTIFICATES(
            "certificates",
            "certificate",
            new Wording(
                    "certificates",
                    "managed certificates",
                    "orders certificates",
                    "orders no certificates",
                    "orders none",
                    "Delete that key to have it obtained again.",
                    "Restore it, or move it away to have its content obtained again.")),

    DNSSEC(
            "dnssec",
            "dnssec",
            new Wording(
                    "DNSSEC keys",
                    "DNSSEC keys",
                    "manages DNSSEC keys",
                    "changes no DNSSEC keys",
                    "changes none",
                    "Restore it from a backup, or see \"Lost keys\" in the DNSSEC guide.",
                    "Restore it from a backup, or see \"Lost keys\" in the DNSSEC guide."));

    /**
     * The parts of messages.
     *
     * @param content the entries, as a plural noun
     * @param feature the object of "cannot use"
     * @param duty the work of the writer, as a verb phrase
     * @param noDuty its negation
     * @param noDutyBriefly the same, after the content has been named
     */
    record Wording(
            String content,
            String feature,
            String duty,
            String noDuty,
            String noDutyBriefly,
            String damagedValueAdvice,
            String damagedFileAdvice) {}

    private final String id;
    private final String singular;

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    EntryNamespace(String id, String singular, Wording wording) {
        this.id = id;
        this.singular = singular;
        this.wording = wording;
    }

    /** Returns the name of a standalone node's directory, within its data directory. */
    public String directory() {
        return id;
    }

    /** Returns the name of the directory with a fleet node's copy, within its data directory. */
    public String copyDirectory() {
        return id + "-copy";
    }

    /** Returns the key in the configuration's watch that is written when an announced entry is added or deleted. */
    public Bytes notice() {
        return Bytes.of(ConfigRepository.NOTICE_ROOT + id);
    }

    /** Returns the keys of the entries in a store. Blocks. */
    public List<String> readKeys(Store store) {
        var layout = new EntryLayout(this);
        return store.range(layout.entries(), 0).stream().map(layout::entryKey).toList();
    }

    /** Returns the name of the leader lease, and of the prefix in the store. */
    String id() {
        return id;
    }

    /** Returns the word that precedes "entries" in messages, and starts the names of tasks. */
    String singular() {
        return singular;
    }

    NodeEvent.Kind eventKind() {
        return this == CERTIFICATES ? NodeEvent.Kind.CERTIFICATE : NodeEvent.Kind.DNSSEC;
    }

    Wording wording() {
        return wording;
    }

    /** Returns whether a lost entry can simply be created again. A zone's key cannot, because its parent names it. */
    boolean isReplaceable() {
        return this == CERTIFICATES;
    }

    /** Returns whether nodes must learn of entries that their configuration does not mention. */
    boolean isAnnounced() {
        return this == DNSSEC;
    }
}
