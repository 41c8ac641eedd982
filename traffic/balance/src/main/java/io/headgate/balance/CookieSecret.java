package io.headgate.balance;

/**
 * A secret that authenticates session persistence cookies, with the time until which they are valid.
 *
 * @param bytes at least 32 random ones, the same on every node; nobody changes them
 * @param lastEpochSecond the last second in which its cookies are good
 */
@SuppressWarnings("ArrayRecordComponent") // a secret is not compared or printed
public record CookieSecret(byte[] bytes, long lastEpochSecond) {
    /** One that has no end. */
    public static CookieSecret lasting(byte[] bytes) {
        return new CookieSecret(bytes, Long.MAX_VALUE);
    }

    @Override
    public String toString() {
        return "CookieSecret[lastEpochSecond=" + lastEpochSecond + "]";
    }
}
