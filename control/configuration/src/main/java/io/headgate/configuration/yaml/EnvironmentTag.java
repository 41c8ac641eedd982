package io.headgate.configuration.yaml;

/**
 * The treatment of the YAML tag {@code !env}, whose value contains environment variables. It is a tag because releases
 * up to 0.3.0 reject every tag, so no existing file changes its meaning.
 */
public enum EnvironmentTag {
    /** For every document that a node's owner may not have written. It must not be able to read the environment. */
    REJECT,

    /** For the configuration file or the node file that a process is given. */
    EXPAND,

    /** For showing such a file: the value is the tag and its text, as written. */
    KEEP;

    static final String NAME = "!env";
}
