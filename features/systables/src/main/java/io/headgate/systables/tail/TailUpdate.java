package io.headgate.systables.tail;

import java.time.Instant;
import java.util.List;

/**
 * A response of the tail's admin routes.
 *
 * @param stream identifies the session; it changes if the node has restarted or has dropped the session
 * @param since the start of the uninterrupted watch to which the counts refer
 * @param requests in the order in which they were received
 * @param last the number of the last of {@code requests} in the stream, which counts from 1
 * @param matched the requests that have matched on the nodes that responded
 * @param shown those of them that the sample includes
 * @param nodes the nodes that responded to the latest poll
 * @param missing the nodes that did not
 * @param warnings other reasons why requests may be absent
 */
public record TailUpdate(
        String stream,
        Instant since,
        List<TailedRequest> requests,
        long last,
        long matched,
        long shown,
        List<String> nodes,
        List<MissingNode> missing,
        List<String> warnings) {
    /** A node whose requests are absent. */
    public record MissingNode(String node, String reason) {}
}
