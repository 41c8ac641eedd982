package io.headgate.configuration.model;

/** The configured replacement of a request's whole path or of its prefix. The query is kept. */
public sealed interface PathRewriteConfig {

    /** The whole path. */
    record Whole(String path) implements PathRewriteConfig {}

    /** The part that the route's prefix matched; the rest is appended on a segment boundary. */
    record Prefix(String prefix) implements PathRewriteConfig {}
}
