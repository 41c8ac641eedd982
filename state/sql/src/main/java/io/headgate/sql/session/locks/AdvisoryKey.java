package io.headgate.sql.session.locks;

/**
 * The identity of an advisory lock.
 *
 * @param isPair whether it was named by two integers, which is another namespace than one {@code bigint}
 */
public record AdvisoryKey(long value, boolean isPair) {
    public static AdvisoryKey of(int high, int low) {
        return new AdvisoryKey((long) high << 32 | Integer.toUnsignedLong(low), /* isPair= */ true);
    }
}
