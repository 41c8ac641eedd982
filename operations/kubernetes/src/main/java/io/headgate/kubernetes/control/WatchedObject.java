package io.headgate.kubernetes.control;

import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ResourceKind;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An object from a watch, with the fields that only the leader needs.
 *
 * @param status a missing node if the object has none
 */
record WatchedObject(ClusterObject object, String resourceVersion, JsonNode status) {
    static WatchedObject of(ResourceKind kind, ObjectNode json) {
        return new WatchedObject(
                ClusterObject.of(kind, json),
                json.path("metadata").path("resourceVersion").asString(""),
                json.path("status"));
    }
}
