package io.headgate.server.console;

import static io.headgate.server.console.ConsoleClient.encode;
import static io.headgate.server.console.ConsoleFleet.MARKUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.console.data.RunbookSection;
import io.headgate.console.pages.ConsolePage;
import io.headgate.server.console.ConsoleClient.Page;
import io.headgate.server.testing.LiveCommand;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's pages and changes over HTTP, on one node with a store. Each test leaves it as it was. */
@Tag("system-console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsolePagesTest {
    private final Path directory;
    private final ConsoleFleet fleet;
    private final ConsoleFleet.Member node;
    private final ConsoleClient admin;

    ConsolePagesTest(@TempDir Path directory) {
        this.directory = directory;
        fleet = new ConsoleFleet(directory, 1);
        node = fleet.members.getFirst();
        admin = new ConsoleClient(node.admin());
    }

    @BeforeAll
    void start() throws Exception {
        fleet.start(/* networks= */ 40);
        admin.signIn("admin");
    }

    @AfterAll
    void stop() {
        admin.close();
        fleet.close();
    }

    private String revision() throws Exception {
        return Objects.requireNonNull(admin.get("edit?name=sites/east").form().get("base"));
    }

    @Test
    void everyLinkLeadsToAPageAndMarkupStaysText() throws Exception {
        fleet.apply("""
            hosts:
              other.example.com:
                listeners: [web]
                routes: [{ match: { path: { regex: %1$s } }, respond: { body: %1$s } }]
            """.formatted(Json.quoted("/" + MARKUP)), MARKUP);
        for (int i = 0; i < 6; i++) {
            fleet.request(node, "POST", "/login", "x-user", "<img>");
            assertThat(fleet.request(node, "GET", "/api/fail")).isEqualTo(500);
            fleet.request(node, "GET", "/api/ok");
        }
        assertThat(fleet.request(node, "POST", "/orders", "content-type", "text/plain"))
                .isEqualTo(202);
        runDrill();
        admin.await("errors", "500 from the endpoint");
        admin.get("tail");
        fleet.request(node, "GET", "/api/ok", "user-agent", MARKUP);
        admin.await("tail", "/api/ok");
        admin.await("subscription?name=billing", "evt_");

        Map<String, Page> pages = crawl(List.of(
                "tail",
                "overview",
                "traffic",
                "cache",
                "steering",
                "steering?client=10.0.1.7",
                "configuration",
                "limits",
                "autoscaling",
                "certificates",
                "deliveries",
                "drills",
                "store",
                "sql",
                "events",
                "runbook",
                "traffic?q=api",
                "traffic?q=" + encode(MARKUP),
                "explain?url=" + encode("http://other.example.com/"),
                "explain?host=shop.example.com"));
        pages.put(
                "query", admin.post("query", Map.of("query", "select '%1$s' as \"<img>\" -- %1$s".formatted(MARKUP))));

        pages.put("usage", admin.post("usage", Map.of("name", "monthly", "key", "192.0.2.1")));
        assertThat(pages.keySet().stream().map(link -> link.replaceFirst("\\?.*", "")))
                .containsAll(Stream.of(ConsolePage.values())
                        .map(ConsolePage::path)
                        .filter(path -> !path.equals("perform"))
                        .toList());
        assertThat(pages).allSatisfy((link, page) -> {
            assertThat(page.status()).as(link + ": " + page.text()).isEqualTo(200);
            assertThat(page.html()).as(link).doesNotContain("<img", "<script", " style=", "Cannot read");
        });
        assertThat(pages.entrySet().stream()
                        .filter(page -> page.getValue().html().contains("&lt;img"))
                        .map(page -> page.getKey().replaceFirst("\\?.*", "")))
                .contains(
                        "configuration",
                        "revision",
                        "object",
                        "edit",
                        "host",
                        "traffic",
                        "explain",
                        "delivery",
                        "request",
                        "query");
        assertThat(pages.values()).anyMatch(page -> page.text().contains("SQL deadlocks 0"));
        assertThat(fleet.logs()).doesNotContain("console: cannot");
    }

    @Test
    void aNodeWithSealingKeysShowsThatItHasTheTicketKeyOfItsFleet() throws Exception {
        assertThat(admin.await("node?name=" + node.name(), "the fleet's").text())
                .contains("Session ticket key the fleet's rotated ");
    }

    @Test
    void aNodesPageShowsItsMemoryAccountAndWhatItHasShed() throws Exception {
        assertThat(admin.await("node?name=" + node.name(), "Memory by use").text())
                .contains("Memory pressure none", "heap measured ", "queues reserved ", "closed-busy 0");
    }

    @Test
    void theRolloutPageListsTheBackendCanaries() throws Exception {
        fleet.apply("""
            hosts:
              next.example.com:
                listeners: [web]
                routes: [{ split: { api: 1, storefront: 0 }, canary: storefront }]
            """, "a canary");

        admin.await("rollout", "storefront api running 5%");

        fleet.headgate("apply", "--remove", "hosts/next.example.com");
    }

    @Test
    void theSteeringPageExplainsEachNetworkAndAnOperatorControlsTheMap() throws Exception {
        assertThat(admin.await("steering", "1–10 of 41").text())
                .contains("10.0.1.0/24", "east 60%, west 40%", "east is full", "east 14 ms, west 72 ms", "Frozen by");
        assertThat(admin.await("steering?page=999", "41–41 of 41").text()).contains("172.16.0.0/12");
        assertThat(admin.await("steering?show=moved", "11.0.0.0/24").text()).doesNotContain("10.0.0.0/24");
        assertThat(admin.get("steering?client=11.0.0.9").text())
                .contains("DNS returns east", "nearest, 13 ms instead of 71 ms at west");
        assertThat(admin.get("steering?client=nonsense").text()).contains("address: nonsense", "Networks");
        assertThat(admin.get("steering?name=mars").status()).isEqualTo(404);

        try (var operator = new ConsoleClient(node.admin()).signIn("operate")) {
            assertThat(operator.perform("roll-back-map&name=world&version=0").text())
                    .contains("Done.");
            operator.await("steering?client=11.0.0.9", "DNS returns west");
            assertThat(operator.perform("unfreeze-map&name=world").text()).contains("Done.");
            operator.await("steering", "State live");
            assertThat(operator.perform("freeze-map&name=world").text()).contains("Done.");
            operator.await("overview", "Measured map world is frozen Frozen by operate-user");
            assertThat(operator.perform("roll-back-map&name=world&version=1").text())
                    .contains("Done.");
            operator.await("steering?client=11.0.0.9", "DNS returns east");
        }
    }

    @Test
    void anOverloadedSiteNeedsAttention() throws Exception {
        fleet.apply(fleet.configuration().replace("requests: 40", "requests: 1"), "a small site");
        Await.until(ConsoleFleet.TIMEOUT, () -> "the overload of east", () -> {
            fleet.visit(node);
            return admin.get("steering").text().contains("east overloaded")
                    && admin.get("overview").text().contains("critical Site east is overloaded");
        });
        fleet.apply(fleet.configuration(), "a large site");
    }

    @Test
    void inShadowModeAndWithoutProbesTheSteeringPageShowsWhatWouldHappen() throws Exception {
        assertThat(admin.await("steering?name=trial&client=11.0.0.9", "Would go to east nearest")
                        .text())
                .contains("Shadow mode", "DNS returns west", "no probe route");
    }

    private void runDrill() throws Exception {
        try (LiveCommand drill = fleet.startDrill(MARKUP)) {
            drill.await("Type yes or no");
            Page live = admin.await("drills", "approve doing");
            assertThat(live.html()).doesNotContain("<img");
            assertThat(live.text()).contains("Drill 1 is in progress", "announce", "settle waiting");
            fleet.headgate("drill", "confirm", "approve");
            assertThat(drill.ended()).as(drill.said()).isZero();
        }
        admin.await("drills", "Drill 1 failover of shop from east to west done");
    }

    /** Follows all links, apart from those to further pages of a list. */
    private Map<String, Page> crawl(List<String> start) throws Exception {
        Map<String, Page> pages = new TreeMap<>();
        Deque<String> links = new ArrayDeque<>(start);
        for (String link = links.poll(); link != null; link = links.poll()) {
            if (!pages.containsKey(link) && !link.matches(".*[?&](page|errors)=.*|tail\\?.*")) {
                String current = link;
                Await.until(ConsoleFleet.TIMEOUT, () -> current + " has loaded", () -> {
                    pages.put(current, admin.get(current));
                    return !Objects.requireNonNull(pages.get(current)).text().contains("Loading the");
                });
                links.addAll(Objects.requireNonNull(pages.get(link)).links());
            }
        }
        return pages;
    }

    @Test
    void theOverviewLeadsToTheFailingEndpointAndToItsRunbook() throws Exception {
        String id = "east/" + fleet.deadEndpoint;
        Page overview = admin.await("overview", "Endpoint " + id + " of pool api is unhealthy");

        String link = "endpoint?pool=api&id=" + encode(id);
        assertThat(overview.links()).contains(link);
        assertThat(admin.get(link).text()).containsIgnoringCase("refused");
        assertThat(overview.html()).contains("./runbook#" + RunbookSection.ENDPOINT.anchor());
        assertThat(admin.get("runbook").html())
                .contains(Stream.of(RunbookSection.values())
                        .map(section -> "id=\"" + section.anchor() + "\"")
                        .toList());
    }

    @Test
    void anOperatorDrainsAndRestoresAnEndpointUnderTheirOwnName() throws Exception {
        String endpoint = "endpoint=" + encode("east/" + fleet.backend(2)) + "&pool=api";
        String page = "endpoint?pool=api&id=" + encode("east/" + fleet.backend(2));
        try (var operator = new ConsoleClient(node.admin()).signIn("operate")) {
            String before = revision();
            assertThat(operator.get("confirm?action=drain-endpoint&" + endpoint).text())
                    .contains("+ drained: [\"" + fleet.backend(2) + "\"]");
            assertThat(revision()).isEqualTo(before);

            assertThat(operator.perform("drain-endpoint&" + endpoint, "message", "new kernel")
                            .text())
                    .contains("Done.");
            operator.await(page, "Health drained");
            operator.await("configuration", "operate-user@east-1 new kernel");
            assertThat(operator.get("edit?name=pools/api").status()).isEqualTo(403);
        }
        assertThat(admin.get("edit?name=pools/api").text())
                .contains(fleet.backend(2))
                .doesNotContain("drained");
        fleet.apply(fleet.configuration(), "deploy");
        assertThat(fleet.headgate("undrain", "endpoint", "api", fleet.backend(2)))
                .contains("drained: - [");
        assertThat(admin.await(page, "Drain").text()).doesNotContain("Health drained");
    }

    @Test
    void aPoolWhoseEndpointsAreAllDrainedNeedsAttention() throws Exception {
        String before = revision();
        fleet.apply("pools: { spare: { endpoints: [\"127.0.0.1:9\"] } }", "add a pool");
        String drain = "drain-endpoint&pool=spare&endpoint=127.0.0.1:9";
        assertThat(admin.perform(drain).status()).isEqualTo(409);

        admin.perform(drain, "force", "true");
        admin.await("overview", "Pool spare has no available endpoint");
        fleet.headgate("rollback", before);
    }

    @Test
    void theConfirmationOfADrainOmitsTheWarningsOfOtherObjects() throws Exception {
        String before = revision();
        fleet.apply("pools: { unused: { endpoints: [\"127.0.0.1:9\"] } }", "add a pool");
        Page edit = admin.post("confirm", admin.get("edit?name=limits/parallel").form("text", "drain: 7s"));
        assertThat(edit.text()).contains("pools.unused");

        assertThat(admin.get("confirm?action=drain-site&site=west").text())
                .contains("drain: true")
                .doesNotContain("pools.unused");
        fleet.headgate("rollback", before);
    }

    @Test
    void drainingTheLastSiteNeedsConsent() throws Exception {
        admin.perform("drain-site&site=west");
        admin.await("overview", "west drained");

        Page warning = admin.get("confirm?action=drain-site&site=east");
        assertThat(warning.text()).contains("fails a safety check", "every site is drained");
        assertThat(admin.post("perform", warning.form()).status()).isEqualTo(409);
        assertThat(admin.post("perform", warning.form("force", "true")).text()).contains("Done.");

        admin.perform("restore-site&site=east");
        assertThat(admin.perform("restore-site&site=west", "over", "1s").text()).contains("10s..24h");
        admin.perform("restore-site&site=west", "over", "24h");
        admin.await("overview", "west returning, 0% back");
        admin.perform("restore-site&site=west");
        admin.await("overview", "east 100% all up");
    }

    @Test
    void anEditIsValidatedShownAndAppliedUnlessItsObjectHasChanged() throws Exception {
        String start = revision();
        Page editor = admin.get("edit?name=limits/parallel");
        assertThat(editor.text()).contains("concurrency: 100");

        Page invalid = admin.post("confirm", editor.form("text", "limits:\r\n  parallel: { concurency: 7 }\r\n"));
        assertThat(invalid.text()).contains("line 2:", "concurrency", "parallel: { concurency: 7 }");

        Page mine = admin.post("confirm", editor.form("text", "limits: { parallel: { concurrency: 7 } }"));
        assertThat(mine.text()).contains("- concurrency: 100 + concurrency: 7");
        Page rollback = admin.get("confirm?action=roll-back&revision=" + start);
        assertThat(rollback.text()).contains("There is nothing to change.");

        Page theirs = admin.post("confirm", editor.form("text", "limits: { parallel: { concurrency: 8 } }"));
        assertThat(admin.post("perform", theirs.form()).text()).contains("Done.");
        Page conflict = admin.post("perform", mine.form());
        assertThat(conflict.status()).isEqualTo(409);
        assertThat(conflict.text()).contains("after base revision " + start, "concurrency: 7");

        rollback = admin.get("confirm?action=roll-back&revision=" + start);
        fleet.apply("limits: { parallel: { concurrency: 9 } }", "meanwhile");
        assertThat(admin.post("perform", rollback.form()).text()).contains("not at base revision");
        assertThat(admin.perform("roll-back&revision=" + start).text()).contains("- concurrency: 9 + concurrency: 100");
    }

    @Test
    void aRevisionsPageUndoesItAndNamesTheLaterRevisions() throws Exception {
        long good = Long.parseLong(revision());
        fleet.apply("limits: { parallel: { concurrency: 1 } }", "the fault");
        fleet.apply("drain: 7s", "unrelated");
        assertThat(admin.await("revision?number=" + (good + 2), "unrelated").text())
                .contains("Roll back to before this revision")
                .doesNotContain("Roll back to this revision");

        Page blamed = admin.await("revision?number=" + (good + 1), "Roll back to this revision");
        String undo = "confirm?action=roll-back&revision=" + good;
        assertThat(blamed.links()).containsSubsequence(undo, "confirm?action=roll-back&revision=" + (good + 1));
        Page review = admin.get(undo);
        assertThat(review.text())
                .containsSubsequence(
                        "This undoes revision " + (good + 1) + " and 1 later revision.",
                        "limits/parallel (the fault)",
                        "Revision " + (good + 2),
                        "(unrelated)",
                        "- concurrency: 1 + concurrency: 100");
        assertThat(admin.post("perform", review.form()).text()).contains("Done.");
    }

    @Test
    void anEditUnderAPolicyIsRolledOutAndDirectedFromItsPage() throws Exception {
        Path policy = Files.writeString(directory.resolve("policy.yaml"), "rollout: { bake: 1h }");
        String before = revision();
        fleet.headgate("apply", policy.toString());
        Page editor = admin.get("edit?name=limits/parallel");
        Page review = admin.post("confirm", editor.form("text", "limits: { parallel: { concurrency: 7 } }"));
        assertThat(review.text()).contains("would be rolled out in stages");
        assertThat(admin.post("perform", review.form("message", MARKUP)).text())
                .containsPattern("Rollout [0-9]+ has started")
                .doesNotContain("Done.");

        Page page = admin.await("rollout", "east-1 east candidate");
        String number = page.text().replaceFirst(".*?Rollout ([0-9]+).*", "$1");
        assertThat(page.text()).contains("1. node east-1 east-1 running", "limits/parallel");
        assertThat(page.html()).contains("&lt;img").doesNotContain("<img");
        assertThat(admin.await("overview", "limits/parallel is being rolled out")
                        .links())
                .contains("rollout");
        try (var operator = new ConsoleClient(node.admin()).signIn("operate")) {
            assertThat(operator.get("rollout").text())
                    .contains("Pause", "Abort")
                    .doesNotContain("Promote");
            operator.perform("pause-rollout&number=" + number);
            operator.await("rollout", "east-1 paused");
        }

        Map<String, String> urgent = editor.form("text", "drain: 7s");
        assertThat(admin.post("confirm", urgent).status()).isEqualTo(409);
        urgent.put("emergency", "true");
        assertThat(admin.post("perform", admin.post("confirm", urgent).form()).text())
                .contains("Done.");
        assertThat(admin.perform("promote-rollout&number=" + number, "full", "true")
                        .text())
                .contains("is promoted to revision");
        fleet.headgate("apply", "--remove", "rollout");
        fleet.headgate("rollback", before);
    }

    /** Waits for a baseline and for the failures after it. */
    @Test
    @Tag("exhaustive")
    void aRollbackIsShownWithItsEvidence() throws Exception {
        Path change = Files.writeString(
                directory.resolve("wrong-port.yaml"),
                "pools: { storefront: { endpoints: { east: [\"%s\"] } } }".formatted(fleet.deadEndpoint));
        fleet.headgate("apply", change.toString(), "--rollout", "--wait", "0");
        Await.until(ConsoleFleet.TIMEOUT, fleet::logs, () -> {
            for (int i = 0; i < 10; i++) {
                fleet.request(node, "GET", "/");
            }
            return admin.get("rollout").text().contains("is rolled back");
        });

        assertThat(admin.get("rollout").text())
                .contains("Evidence", "east-1 5xx")
                .doesNotContain("Abort");
        assertThat(admin.await("overview", "pools/storefront was rolled back").html())
                .contains("./runbook#" + RunbookSection.ROLLED_BACK.anchor());
    }

    @Test
    void aReaderIsOfferedNoChangeAndCanMakeNone() throws Exception {
        String before = revision();
        try (var reader = new ConsoleClient(node.admin()).signIn("read")) {
            for (String page : List.of(
                    "overview",
                    "steering",
                    "configuration",
                    "objects",
                    "pool?name=api",
                    "limit?name=logins",
                    "certificates",
                    "scaling?name=storefront",
                    "subscription?name=billing")) {
                assertThat(admin.await(page, "Updated").links())
                        .as(page)
                        .anyMatch(link -> link.matches("(confirm|edit).*"));
                assertThat(reader.await(page, "Updated").links())
                        .as(page)
                        .noneMatch(link -> link.matches("(confirm|edit).*"));
            }
            Matcher all = Pattern.compile("expected: ([a-z, -]+)")
                    .matcher(reader.get("confirm").text());
            assertThat(all.find()).isTrue();
            assertThat(all.group(1).split(", ", -1))
                    .hasSizeGreaterThan(15)
                    .allSatisfy(action -> assertThat(reader.post(
                                            "perform", Map.of("action", action, "site", "east", "text", "drain: 1s"))
                                    .status())
                            .as(action)
                            .isEqualTo(403));
        }
        assertThat(revision()).isEqualTo(before);
    }

    @Test
    void otherChangesTakeEffect() throws Exception {
        assertThat(admin.perform("ban&limit=logins", "key", "mallory", "for", "soon")
                        .text())
                .contains("for: soon", "mallory");
        admin.perform("ban&limit=logins", "key", "mallory", "for", "1h");
        assertThat(fleet.request(node, "POST", "/login", "x-user", "mallory")).isEqualTo(429);
        String lift = admin.await("limit?name=logins", "manual").links().stream()
                .filter(link -> link.contains("action=unban"))
                .findFirst()
                .orElseThrow();
        admin.post("perform", admin.get(lift).form());
        admin.await("limit?name=logins", "No key is banned");

        admin.perform("pause&subscription=billing");
        admin.await("deliveries?state=paused", "billing");
        for (Page done : List.of(
                admin.perform("resume&subscription=billing"),
                admin.perform("replay&subscription=billing", "since", "2020-01-01T00:00:00Z"),
                admin.perform("retry-all&subscription=billing"),
                admin.perform("renew&name=intranet.example.com"),
                admin.perform("scale&pool=storefront", "size", "3", "for", "1h"))) {
            assertThat(done.text()).contains("Done.");
        }
        admin.await("scaling?name=storefront", "→ 3");
        admin.await("scaling?name=storefront", "End the override");
        assertThat(admin.perform("release&pool=storefront").text()).contains("Done.");
    }

    @Test
    void sqlReadsButNeverWrites() throws Exception {
        assertThat(admin.post("query", Map.of("query", "select name from pools order by 1"))
                        .text())
                .contains("2 rows name api storefront");
        assertThat(admin.post("query", Map.of("query", "select generate_series(1, 100000000)"))
                        .text())
                .contains("200 rows", "cut off");
        for (String write : List.of(
                "create table t (a int)",
                "select 1; create table t (a int)",
                "select 1 as a into t",
                "select pg_advisory_lock(1)")) {
            assertThat(admin.post("query", Map.of("query", write)).status())
                    .as(write)
                    .isEqualTo(400);
        }
        assertThat(admin.post("query", Map.of("query", "select * from t")).text())
                .contains("does not exist");

        String values = "select count(value) > 0 as visible from keys";
        assertThat(admin.post("query", Map.of("query", values)).text()).contains("visible t");
        try (var reader = new ConsoleClient(node.admin()).signIn("read")) {
            assertThat(reader.post("query", Map.of("query", values)).text()).contains("visible f");
        }
    }

    @Test
    void theOverviewShowsEachWriterAndTheNodesThatFollowIt() throws Exception {
        String before = revision();
        fleet.apply("data-stores: { ledger: { initial-writer: east } }", "Declare a data store");
        assertThat(admin.await("overview", "ledger").text())
                .containsPattern("Writers[\\s\\S]*ledger\\s+east\\s+east-1");

        fleet.headgate("drill", "writer", "ledger", "--set", "west", "--yes");
        assertThat(admin.await("overview", "ledger west east-1").text()).doesNotContain("ledger east");
        fleet.headgate("rollback", before);
    }

    @Test
    @Tag("exhaustive")
    void theOverviewShowsASecondaryThatDoesNotRespond() throws Exception {
        String before = revision();
        String secondary = "127.0.0.1:" + FreePorts.next();
        fleet.apply("""
            dns:
              bind: ["127.0.0.1:3"]
              zones:
                example.com:
                  name-servers: [ns.example.net]
                  transfers: { backup: { allow: [127.0.0.1], notify: ["%s"] } }
              maps:
                world: { measured: {} }
                trial: { measured: { shadow: true } }
            """.formatted(secondary), "Add a secondary");
        try {
            assertThat(admin.await("overview", "nothing listens on that port").text())
                    .contains("DNS secondaries", secondary, "unknown");
        } finally {
            fleet.headgate("rollback", before);
        }
    }

    /** Waits for the console to poll the store again. */
    @Test
    @Tag("exhaustive")
    void theOverviewAndTheStorePageShowAnOverdueBackup() throws Exception {
        String key = "/headgate-backups/v1/east-1";
        fleet.headgate("store", "put", key, """
                {"lastVerifiedMillis":0,"intervalMillis":3600000,"destination":"command","lastError":"disk full"}""");
        try {
            assertThat(admin.await("overview", "The backup of east-1 is overdue")
                            .text())
                    .contains("disk full");
            assertThat(admin.await("store", "overdue").text()).contains("disk full", "command");
        } finally {
            fleet.headgate("store", "del", key);
        }
    }

    @Test
    void theOverviewNamesARunThatHasLostItsProcess() throws Exception {
        fleet.headgate(
                "store",
                "put",
                "/headgate/drill/texts/0000000999",
                "{ from: east, to: west, steps: { a: { wait: 1s } } }");
        fleet.headgate("store", "put", "/headgate/drill/runs/0000000999", """
                {"id":999,"kind":"failover","plan":"plan","file":"/plan.yaml","from":"east","to":"west",\
                "begun":"2026-01-01T00:00:00Z","by":"me","why":""}""");
        fleet.headgate("store", "put", "/headgate/drill/active", "999");
        try {
            assertThat(admin.await("overview", "Drill 999 has not finished").text())
                    .contains("headgate drill resume");
        } finally {
            for (String key : List.of("active", "runs/0000000999", "texts/0000000999")) {
                fleet.headgate("store", "del", "/headgate/drill/" + key);
            }
        }
    }
}
