package io.headgate.server.scale;

import io.headgate.kubernetes.client.KubernetesClient;
import io.headgate.server.drill.Findings;
import io.headgate.testkit.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Checks that the endpoints of a Service are tracked, whatever the cluster does to lists and watches. */
final class ClusterWatches {
    /** Headgate asks for 500 at once. */
    private static final int MANY = 600;

    private static final String WATCHED = "watched";
    private static final String GONE = "\"code\":410";

    private final RealCluster cluster;
    private final Findings findings;

    ClusterWatches(RealCluster cluster, Findings findings) {
        this.cluster = cluster;
        this.findings = findings;
    }

    void look() throws Exception {
        try (KubernetesClient client = cluster.client(cluster.server().address(), "token");
                var service = new FollowedService(client, "api")) {
            Await.until("why there is nothing", () -> !service.reasons().isEmpty());
            String said = service.reasons().getFirst();
            findings.say(said.contains("require Kubernetes 1.21"), "without a translator: " + said);
        }
        try (KubernetesClient client = cluster.client(cluster.translator().address(), "token")) {
            parts(client);
            try (var service = new FollowedService(client, WATCHED)) {
                service.await(0);
                put("watched-1", WATCHED, "10.8.10.1");
                service.await(1);
                bookmarks();
                restart(service, "watched-2", "10.8.10.2");
                restart(service, "watched-3", "10.8.10.3", "--watch-cache=false");
            }
        }
    }

    /** Writes a slice with one endpoint. */
    private void put(String name, String service, String address) throws InterruptedException {
        cluster.server().make(RealCluster.SLICES, """
                {"metadata": {"name": "%s", "labels": {"kubernetes.io/service-name": "%s"}},
                 "addressType": "IPv4",
                 "ports": [{"name": "", "port": 8080}],
                 "endpoints": [{"addresses": ["%s"], "conditions": {"ready": true}}]}
                """.formatted(name, service, address));
    }

    /** After the first part of a list its past is forgotten. */
    private void parts(KubernetesClient client) throws Exception {
        for (int i = 0; i < MANY; i++) {
            put("many-" + i, "many", "10.8." + i / 200 + "." + (i % 200 + 1));
        }
        var isForgotten = new AtomicBoolean();
        cluster.translator().first(asked -> {
            if (asked.contains("continue=") && !isForgotten.getAndSet(true)) {
                try {
                    put("many-more", "many", "10.8.9.1");
                    cluster.server().forgetPast();
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            }
        });
        try (var service = new FollowedService(client, "many")) {
            service.await(MANY + 1);
        }
        cluster.translator().first(_ -> {});
        List<String> gone = cluster.translator().heard(GONE);
        findings.say(gone.size() == 1, MANY + 1 + " slices in parts, after " + gone);
    }

    /** A watch that has heard of nothing goes on from where the cluster says that it is. */
    private void bookmarks() throws Exception {
        int lists = lists();
        put("other-1", "other", "10.8.10.200");
        String version = cluster.server()
                .ask("GET", RealCluster.SLICES + "/other-1")
                .path("metadata")
                .path("resourceVersion")
                .asString("");
        Await.until(
                "a watch that goes on from " + version,
                () -> !cluster.translator().heard("resourceVersion=" + version).isEmpty());
        findings.say(
                lists() == lists,
                "a watch goes on from a bookmark: " + last("\"BOOKMARK\"") + "; " + last("watch=true"));
    }

    private int lists() {
        return cluster.translator().heard("/endpointslices?limit=").size();
    }

    private String last(String part) {
        List<String> heard = cluster.translator().heard(part);
        return heard.isEmpty() ? "" : heard.getLast();
    }

    /** What was before is forgotten while the server is away, and then there is one endpoint more. */
    private void restart(FollowedService service, String name, String address, String... more) throws Exception {
        int before = cluster.translator().heard(GONE).size();
        int reasons = service.reasons().size();
        int endpoints = service.count();
        cluster.server().stop();
        cluster.server().forgetPast();
        cluster.server().start(more);
        put(name, WATCHED, address);
        service.await(endpoints + 1);
        List<String> gone = cluster.translator().heard(GONE);
        findings.say(
                gone.size() > before,
                "another server " + List.of(more) + " says " + gone.getLast() + "; meanwhile people read "
                        + service.reasons().subList(reasons, service.reasons().size()));
    }
}
