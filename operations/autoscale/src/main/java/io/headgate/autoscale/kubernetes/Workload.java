package io.headgate.autoscale.kubernetes;

import java.util.regex.Pattern;

/**
 * A reference to a Kubernetes object that has replicas, such as a Deployment or a StatefulSet.
 *
 * @param api its group and version, such as {@code apps/v1}
 * @param plural its kind in addresses, such as {@code deployments}
 * @param kind such as {@code Deployment}
 */
public record Workload(String namespace, String api, String plural, String kind, String name) {
    /** What Kubernetes accepts as names, and a path as its parts. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?");

    private static final Pattern API = Pattern.compile("[a-z0-9.-]+/v[a-z0-9]+");

    public Workload {
        checkName("namespace", namespace);
        checkName("name", name);
        checkName("plural", plural);
        if (!API.matcher(api).matches()) {
            throw new IllegalArgumentException(
                    "api: \"" + api + "\" (expected: a group and a version, such as apps/v1)");
        }
    }

    static void checkName(String what, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    what + ": \"" + name + "\" (expected: lower-case letters, digits, - and .)");
        }
    }

    public static Workload deployment(String namespace, String name) {
        return new Workload(namespace, "apps/v1", "deployments", "Deployment", name);
    }

    public static Workload statefulSet(String namespace, String name) {
        return new Workload(namespace, "apps/v1", "statefulsets", "StatefulSet", name);
    }

    String scalePath() {
        return "/apis/" + api + "/namespaces/" + namespace + "/" + plural + "/" + name + "/scale";
    }

    @Override
    public String toString() {
        return kind + " " + namespace + "/" + name;
    }
}
