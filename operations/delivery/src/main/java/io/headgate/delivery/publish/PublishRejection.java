package io.headgate.delivery.publish;

import io.headgate.proxy.message.LocalResponse;

/** Reports that a request is not accepted, because of something that its publisher has to change. */
final class PublishRejection extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String reason;

    /** @param reason a word for programs and for the access log */
    PublishRejection(int status, String reason, String message) {
        super(message, /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.status = status;
        this.reason = reason;
    }

    static PublishRejection invalid(String message) {
        return new PublishRejection(400, "invalid-event", message);
    }

    /** Returns the same rejection, with the place in a batch before its message. */
    PublishRejection at(String place) {
        return new PublishRejection(status, reason, place + ": " + getMessage());
    }

    LocalResponse response() {
        return PublishResponses.error(status, reason, String.valueOf(getMessage()));
    }
}
