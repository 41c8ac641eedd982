package io.headgate.cli.store;

import io.headgate.cli.CommandSpecs;
import io.headgate.component.config.MemberConfig;
import io.headgate.component.config.NodeFile;
import io.headgate.component.config.SecretFile;
import io.headgate.member.MemberSelector;
import io.headgate.member.MemberValues;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * The options that identify a member, its cluster and its data directory, shared by {@code serve}, {@code restore} and
 * {@code import}.
 */
final class MemberOptions {
    private @Nullable String name;
    private @Nullable Path data;
    private @Nullable Map<String, URI> cluster;
    private final @Nullable String token;

    /** As they were given. */
    MemberOptions(ParseResult given) {
        name = given.matchedOptionValue("--name", null);
        data = given.matchedOptionValue("--data", null);
        cluster = given.matchedOptionValue("--cluster", null);
        token = given.matchedOptionValue("--token", null);
    }

    /** Adds these options to a command. */
    static void describe(CommandSpec spec) {
        CommandSpecs.add(
                spec,
                CommandSpecs.option("--name", "NAME", String.class, "The member's name (default: default)."),
                CommandSpecs.option(
                        "--data", "DIR", Path.class, "The member's data directory (default: ./NAME.store)."),
                CommandSpecs.option(
                                "--cluster",
                                "NAME=URL",
                                Map.class,
                                "Names and peer URLs of all initial members of a new cluster (default: only this"
                                        + " member).")
                        .auxiliaryTypes(String.class, URI.class)
                        .splitRegex(","),
                CommandSpecs.option(
                        "--token",
                        "TEXT",
                        String.class,
                        "Distinguishes this cluster from another with the same members (default: headgate)."));
    }

    /** Takes all of it from the file of a node that keeps the store. {@code --data} is the node's folder then. */
    void takeFrom(NodeFile node, MemberConfig member, List<String> problems) {
        if (name != null || cluster != null || token != null) {
            problems.add("--node cannot be used with --name, --cluster or --token: the node file provides them");
        }
        name = node.name();
        cluster = member.founders(node.name());
        data = member.directory(
                data == null
                        ? SecretFile.defaultDirectory(System.getenv(), System.getProperty("user.home", ""))
                        : data);
    }

    String name() {
        return origin().nameOrDefault();
    }

    Path path() {
        return data == null ? Path.of(name() + ".store") : data;
    }

    /**
     * Returns the data directories of the initial members to create here, by member name. This is normally one member.
     * If no name is given and the cluster does not list the default name, it is every member, each in NAME.store.
     */
    SortedMap<String, Path> founders() {
        Map<String, URI> all = cluster;
        if (all == null || !areAll()) {
            return new TreeMap<>(Map.of(name(), path()));
        }
        var founders = new TreeMap<String, Path>();
        Path parent = data == null ? Path.of("") : data;
        all.keySet().forEach(member -> founders.put(member, parent.resolve(member + ".store")));
        return founders;
    }

    private boolean areAll() {
        return name == null && cluster != null && !cluster.containsKey(name());
    }

    /** As given. */
    @Nullable
    Map<String, URI> cluster() {
        return cluster;
    }

    MemberSelector origin() {
        return new MemberSelector(name, cluster, token);
    }

    /** Adds what is wrong with the options. */
    void problems(List<String> problems, URI peer, boolean isJoining) {
        nameProblems(problems);
        Map<String, URI> founders = cluster;
        if (founders != null && !isJoining) {
            clusterProblems(problems, founders, String.valueOf(peer.getScheme()), "this member's --listen-peer");
            membershipProblems(problems, founders);
        }
    }

    /** Adds the problems in the options for {@link #founders}. These members have no listeners to check yet. */
    void foundersProblems(List<String> problems) {
        nameProblems(problems);
        Map<String, URI> founders = cluster;
        if (founders == null) {
            return;
        }
        String scheme = String.valueOf(founders.values().iterator().next().getScheme());
        clusterProblems(problems, founders, scheme, "the first URL");
        if (!areAll()) {
            membershipProblems(problems, founders);
        }
    }

    private void nameProblems(List<String> problems) {
        if (name != null && name.isBlank()) {
            problems.add("--name: '" + name + "' is blank");
        }
    }

    private void membershipProblems(List<String> problems, Map<String, URI> founders) {
        if (!founders.containsKey(name())) {
            problems.add(
                    "--cluster: member " + name() + " is not listed. Set --name to one of " + founders.keySet() + ".");
        }
    }

    private static void clusterProblems(
            List<String> problems, Map<String, URI> founders, String scheme, String asWhat) {
        founders.forEach((member, url) -> {
            if (!MemberValues.isUrl(url)) {
                problems.add("--cluster: " + member + "=" + url + " (expected: NAME=http://HOST:PORT)");
            } else if (!scheme.equals(url.getScheme())) {
                problems.add(
                        "--cluster: " + member + "=" + url + " (expected: " + scheme + "://, like " + asWhat + ")");
            }
        });
        if (founders.values().stream().distinct().count() < founders.size()) {
            problems.add("--cluster: " + founders + " has duplicate URLs. Each member needs its own.");
        }
    }
}
