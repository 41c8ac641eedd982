package io.headgate.cache.policy;

/** The properties of status codes that matter to a cache. */
final class StatusRules {
    private StatusRules() {}

    /**
     * Returns whether a status describes the request or its sender and not the resource. Storing such a response would
     * let one client's request fail those of all others. RFC 6585 forbids storing 428, 429, 431 and 511.
     */
    static boolean dependsOnRequest(int status) {
        return switch (status) {
            case 206, 226, 304, 407, 408, 411, 412, 413, 414, 415, 416, 417, 421, 425, 426, 428, 429, 431, 511 -> true;
            default -> status < 200;
        };
    }

    /** RFC 9110, section 15.1, without errors of the server. */
    static boolean isHeuristicallyCacheable(int status) {
        return switch (status) {
            case 200, 203, 204, 300, 301, 308, 404, 405, 410 -> true;
            default -> false;
        };
    }

    /** Returns whether RFC 9110 defines the status, as {@code must-understand} requires. */
    static boolean isUnderstood(int status) {
        return (status >= 200 && status <= 206)
                || (status >= 300 && status <= 308 && status != 306)
                || (status >= 400 && status <= 417)
                || status == 422
                || (status >= 500 && status <= 505);
    }
}
