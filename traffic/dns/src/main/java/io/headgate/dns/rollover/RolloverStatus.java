package io.headgate.dns.rollover;

import java.util.List;

/**
 * A zone's progress, for the operator. Like {@link KeyState}, it consists of plain values.
 *
 * @param summary one sentence on the phase and the wait
 * @param blockers one sentence for each node or server that holds up the next step
 * @param untilEpochSecond the earliest end of the wait, or the next scheduled rollover; 0 if unknown
 * @param ds the data of the DS records that the parent may have for Headgate's newest key; empty while that is unsafe
 * @param dnskeys the data of the matching DNSKEY records, which some registrars take instead
 * @param parentDs the data of the DS records that any of the parent's servers returned
 * @param secure whether all of the parent's servers have a DS record for a key that signs the DNSKEY records
 */
public record RolloverStatus(
        WaitingFor waitingFor,
        String summary,
        List<String> blockers,
        long untilEpochSecond,
        Action action,
        List<String> ds,
        List<String> dnskeys,
        List<String> parentDs,
        boolean secure,
        List<Warning> warnings) {
    public enum WaitingFor {
        NOTHING,
        NODES,
        NAME_SERVERS,
        PARENT,
        /** Records that resolvers have cached must expire. */
        CACHES
    }

    /**
     * The operator's next task.
     *
     * @param text complete sentences, with the records; empty for {@link Action.Kind#NONE}
     * @param add the data of the records to add: DS at the parent, or DNSKEY at the other provider
     * @param remove the data of the DS records to remove
     */
    public record Action(Action.Kind kind, String text, List<String> add, List<String> remove) {
        static final Action NONE = new Action(Action.Kind.NONE, "", List.of(), List.of());

        public enum Kind {
            NONE,
            CHANGE_DS,
            ADD_DNSKEY,
            CHANGE_DELEGATION,
            UPDATE_TRUST_ANCHORS,
            IMPORT_KEYS
        }

        public Action {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
        }
    }

    public record Warning(Warning.Kind kind, String text) {
        public enum Kind {
            /** The parent has DS records, but none for a key that signs: validators reject Headgate's answers. */
            NO_MATCHING_DS,
            /** A DS record matches no key, beside one that does. */
            UNKNOWN_DS,
            /** The parent has no DS record a week after it was offered. */
            NO_DS,
            /** The parent has held up a step for a week. */
            STUCK_ON_PARENT,
            /** A node or name server has held up a step for a day. */
            STUCK_ON_SERVER,
            /** A name server's answers do not validate with Headgate's keys, or the reverse. */
            INCOMPATIBLE_SERVER,
            /** This host has no route to any address of a server. */
            UNCHECKED_SERVER,
            /** The other provider's keys have another algorithm than Headgate's. */
            ALGORITHM_MISMATCH,
            /** A node has a later generation than the store. */
            STATE_BEHIND,
            /** The zone is signed although the configuration does not enable signing, or the reverse. */
            SETTING_IGNORED
        }
    }

    public RolloverStatus {
        blockers = List.copyOf(blockers);
        ds = List.copyOf(ds);
        dnskeys = List.copyOf(dnskeys);
        parentDs = List.copyOf(parentDs);
        warnings = List.copyOf(warnings);
    }
}
