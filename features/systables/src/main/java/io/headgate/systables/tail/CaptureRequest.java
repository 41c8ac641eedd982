package io.headgate.systables.tail;

import java.util.Map;

/**
 * One poll of one node. It is sent between nodes as JSON.
 *
 * @param stream identifies the session in the fleet
 * @param filter as {@link TailFilter#parse} takes it
 * @param limit the most requests to return
 * @param isLast whether the capture ends with this poll
 */
public record CaptureRequest(String stream, Map<String, String> filter, int limit, boolean isLast) {}
