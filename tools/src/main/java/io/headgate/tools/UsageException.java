package io.headgate.tools;

/** A mistake in the arguments or the environment of {@code ./verify}. The message is meant for the user. */
final class UsageException extends RuntimeException {
    UsageException(String message) {
        super(message);
    }
}
