package io.headgate.coordination;

/**
 * The guarantees that a response can carry, such as linearizable or causal, under the names by which a design file
 * refers to them.
 */
public enum NamedGuarantee {
    LINEARIZABLE("linearizable", "a total order that respects real time"),
    SEQUENTIAL("sequential", "a total order"),
    CAUSAL("causal", "an order of all operations that the process knew of"),
    SESSION("session", "an order of some known operations, including all of its own"),
    EVENTUAL("eventual", "an order of some operations that the process knew of"),
    STRICT_SERIALIZABLE("strict-serializable", "a serial order of transactions that respects real time"),
    SERIALIZABLE("serializable", "a serial order of transactions"),
    SNAPSHOT_ISOLATION("snapshot-isolation", "snapshot reads, and no concurrent writes to one key"),
    READ_COMMITTED("read-committed", "no reads of aborted writes"),
    READ_UNCOMMITTED("read-uncommitted", "every value read was written by some transaction"),
    EXACT("exact", "a returned value stays true"),
    AT_LEAST("at-least", "a returned value is a lower bound"),
    ITS_OWN("its-own", "its own invariant");

    private final String word;
    private final String meaning;

    NamedGuarantee(String word, String meaning) {
        this.word = word;
        this.meaning = meaning;
    }

    public String word() {
        return word;
    }

    /** What somebody may rely on. */
    public String meaning() {
        return meaning;
    }
}
