package io.headgate.configuration.filter.publish;

import io.headgate.configuration.model.RouteConfig;
import java.util.List;

/**
 * The topics to which a route publishes.
 *
 * @param isByPath whether the last segment of the path names the topic; otherwise there is exactly one
 */
public record PublishConfig(List<String> topics, boolean isByPath) {
    public PublishConfig {
        topics = List.copyOf(topics);
    }

    /** Returns the topics to which a route publishes; none if it has another action. */
    public static List<String> topicsOf(RouteConfig route) {
        return route.filter(PublishConfig.class).map(PublishConfig::topics).orElse(List.of());
    }
}
