package io.headgate.coordination;

/**
 * The guarantees that a response can carry, such as linearizable or causal, under the names by which a design file
 * refers to them.
 */
public enum NamedGuarantee {
    LINEARIZABLE("linearizable", "one order for all, which is also that of time"),
    SEQUENTIAL("sequential", "one order for all"),
    CAUSAL("causal", "an order of all that the process knew"),
    SESSION("session", "an order of some of what the process knew, and of all that it did itself"),
    EVENTUAL("eventual", "an order of some of what the process knew"),
    STRICT_SERIALIZABLE("strict-serializable", "one order of all transactions, which is also that of time"),
    SERIALIZABLE("serializable", "one order of all transactions"),
    SNAPSHOT_ISOLATION("snapshot-isolation", "a snapshot to read from, and no two who write one key at once"),
    READ_COMMITTED("read-committed", "nothing is read that was given up"),
    READ_UNCOMMITTED("read-uncommitted", "what is read was written by somebody"),
    EXACT("exact", "what was told stays so"),
    AT_LEAST("at-least", "what was told only grows"),
    ITS_OWN("its-own", "what it is for");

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
