package io.headgate.dns.rollover;

/**
 * The position of a zone in its key procedures. The names are stored.
 *
 * <pre>
 * first signing          SIGNING -> ACTIVE
 * rollover               ACTIVE -> PUBLISHING -> SWITCHING -> ACTIVE
 * imported private keys  MOVING -> PUBLISHING -> SWITCHING -> ACTIVE
 * imported public keys   SHARING_KEYS -> SHARING_DS -> MOVING -> PUBLISHING -> SWITCHING -> ACTIVE
 * unsigning              any phase, while KeyState.unsigning is set -> UNSIGNED -> SIGNING
 * </pre>
 *
 * <p>A phase ends only after every node and name server has served it, so servers differ by at most one phase. Any
 * mixture of the records of two consecutive phases validates, for any length of time.
 */
public enum KeyPhase {
    /** The first key signs. Its DS record is offered once unsigned answers have expired. */
    SIGNING,

    /** One key signs, and its DS record is offered. */
    ACTIVE,

    /**
     * The new key is published and signs the DNSKEY records; if its algorithm is new, it also signs the zone. There
     * are no CDS records, so that a server that lags in the next phase cannot make the parent restore the old DS.
     */
    PUBLISHING,

    /**
     * The new key signs the zone, and its DS record is offered. The old keys still sign the DNSKEY records, so the zone
     * validates with either DS record for as long as the parent takes.
     */
    SWITCHING,

    /** Another provider's keys are published, and that provider has to publish Headgate's key. */
    SHARING_KEYS,

    /** The parent has to add the DS record of Headgate's key to that of the other provider. */
    SHARING_DS,

    /**
     * Both providers' answers validate, and the delegation may change. After an import of private keys, Headgate's own
     * key adds a signature to the DNSKEY records without being published. Validators ignore that signature (RFC 6840,
     * section 5.12); it distinguishes Headgate's servers and their secondaries from the other provider's.
     */
    MOVING,

    /** The zone has no keys. */
    UNSIGNED
}
