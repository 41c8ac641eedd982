package io.headgate.rollout.impact;

/** The result of one attempt to connect. It carries nothing that the endpoint has sent. */
enum Reachability {
    REACHABLE("reachable"),
    REFUSED("connection refused"),
    TIMED_OUT("connection timed out"),
    NO_ROUTE("no route to the host"),
    UNKNOWN_NAME("the name has no address"),
    NOT_ALLOWED("the node does not allow this address"),
    FAILED("connection failed");

    private final String words;

    Reachability(String words) {
        this.words = words;
    }

    String words() {
        return words;
    }
}
