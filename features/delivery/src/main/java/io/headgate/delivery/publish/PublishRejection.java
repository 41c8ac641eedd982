package io.headgate.delivery.publish;

import io.headgate.proxy.message.LocalResponse;

/** Reports that a request is not accepted, because of something that its publisher has to change. */
final class PublishRejection extends Exception {
    static final int UNAUTHORIZED = 401;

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

    static PublishRejection unverified(String message) {
        return new PublishRejection(UNAUTHORIZED, "invalid-signature", message);
    }

    /** Returns the same rejection, with the place in a batch before its message. */
    PublishRejection at(String place) {
        return new PublishRejection(status, reason, place + ": " + getMessage());
    }

    LocalResponse response() {
        LocalResponse response = PublishResponses.error(status, reason, String.valueOf(getMessage()));
        if (status == UNAUTHORIZED) {
            // Other messages may quote the payload, which only the role admin may read.
            response = response.withDetail(String.valueOf(getMessage()));
        }
        // A 401 must name a scheme, and none is registered for webhooks.
        return status == UNAUTHORIZED ? response.with("www-authenticate", "Webhook-Signature") : response;
    }
}
