package io.headgate.configuration.model;

/** How a path is replaced. The query is kept. */
public sealed interface PathRewriteConfig {

    /** The whole path. */
    record Whole(String path) implements PathRewriteConfig {}

    /** The part that the route's prefix matched; the rest is appended on a segment boundary. */
    record Prefix(String prefix) implements PathRewriteConfig {}
}
