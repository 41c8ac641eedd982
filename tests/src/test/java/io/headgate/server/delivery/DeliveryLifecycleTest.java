package io.headgate.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.PrivateFiles;
import io.headgate.configuration.model.AdminRole;
import io.headgate.delivery.send.WebhookSecrets;
import io.headgate.server.delivery.WebhookInbox.Webhook;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes a node that runs from a file through reloads, restarts and a rehearsal. */
@Tag("slow")
class DeliveryLifecycleTest {
    private static final String PLAIN = "hosts: { \"*\": { routes: [{ respond: { body: plain } }] } }\n";

    private final WebhookInbox inbox = new WebhookInbox();
    private OperatedNode node;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        node = new OperatedNode(directory);
    }

    @AfterEach
    void stop() {
        try (inbox) {
            node.close();
        }
    }

    private String billing(String more) {
        return "subscriptions: { billing: { topic: orders, url: \"" + inbox.url("billing") + "\"" + more + " } }\n";
    }

    private String writeSecret() throws IOException {
        String secret = WebhookSecrets.format(WebhookSecrets.generate());
        PrivateFiles.replace(node.directory.resolve("secret"), secret.getBytes(StandardCharsets.UTF_8));
        return secret;
    }

    /** Pauses the subscription across a restart, after which no sender can still be unaware of it. */
    private void startPaused() throws Exception {
        node.start();
        node.delivery("pause billing");
        node.stop();
        node.start();
    }

    @Test
    void aBacklogAndItsPauseSurviveARestartAndAReloadReadsTheSecretAgain() throws Exception {
        writeSecret();
        node.write(OperatedNode.topics("orders") + billing(", secret-files: [secret]"));
        startPaused();
        String id = node.publish("orders", "kept");
        node.stop();
        node.start();
        assertThat(node.delivery("list")).containsPattern("billing +orders +paused +1 ");
        assertThat(node.rejected("secret billing")).contains("part of the configuration");

        String secret = writeSecret();
        node.awaitLog("applied: revision 2");
        node.delivery("resume billing");
        Webhook webhook = inbox.await("billing", 1).getFirst();
        assertThat(webhook.id()).isEqualTo(id);
        assertThat(webhook.isSignedWith(secret)).isTrue();
    }

    @Test
    void aBacklogOutlivesTheLastTopicUntilItIsRemovedByForce() throws Exception {
        inbox.fail("billing");
        node.write(OperatedNode.topics("orders") + billing(""));
        node.start();
        node.publish("orders", "kept");
        node.write(PLAIN);
        node.awaitLog("headgate delivery remove NAME --force");
        node.stop();

        node.start();
        node.awaitIn("/status", "no longer configured: billing");
        assertThat(node.run(AdminRole.READ, "status").out()).contains("PROBLEM: ", "orders (orphaned)");
        assertThat(node.rejected("remove-topic orders")).contains("backlog: 1", "--force");
        assertThat(node.delivery("remove-topic orders --force")).contains("discarded: 1");
        node.awaitIn("/status", "\"delivery\" : null");
        assertThat(node.directory.resolve("data/delivery")).isEmptyDirectory();
    }

    @Test
    void unusedDeliveryStopsEvenIfItsMarkerCannotBeDeleted() throws Exception {
        node.write(OperatedNode.topics("orders"));
        node.start();
        Path marker;
        try (Stream<Path> files = Files.list(node.directory.resolve("data/delivery"))) {
            marker = files.findFirst().orElseThrow();
        }
        // Unlike a missing permission, a directory that is not empty also stops root.
        Files.delete(marker);
        Files.createDirectories(marker.resolve("child"));

        node.write(PLAIN);

        node.awaitLog("cannot delete " + marker);
        node.awaitIn("/status", "\"delivery\" : null");
    }

    @Test
    void aFullQuotaRejectsPublishersAndTheStatusNamesItsCause() throws Exception {
        inbox.fail("billing");
        node.write(OperatedNode.topics("orders").replace("delivery: {", "delivery: { quota: 1MiB,") + billing(""));
        node.start();
        Await.until(
                "a full quota", () -> node.post("orders", "x".repeat(100_000)).statusCode() == 507);
        node.awaitIn("/status", "most of it by subscription billing");
        node.awaitLog("problem: the event store is nearly full");
    }

    @Test
    void theStatusListsTheSubscriptionsThatAreFurthestBehindAndCountsAll() throws Exception {
        inbox.fail("billing");
        String idle = IntStream.range(0, 250)
                .mapToObj(i -> "a" + i + ": { topic: idle, url: \"" + inbox.url("idle") + "\" }, ")
                .collect(Collectors.joining());
        node.write(OperatedNode.topics("orders", "idle")
                + billing(", retry-schedule: []").replace("{ billing:", "{ " + idle + "billing:"));
        node.start();
        node.publish("orders", "dies");
        node.awaitIn("/metrics", "headgate_subscription_dead_letters{subscription=\"billing\",topic=\"orders\"} 1.0");
        assertThat(node.get("/metrics").lines())
                .contains("headgate_topic_subscriptions{state=\"active\",topic=\"idle\"} 250.0")
                .filteredOn(line -> line.startsWith("headgate_subscription_backlog{"))
                .hasSize(200);
        assertThat(node.run(AdminRole.READ, "status").out()).contains("billing", "and 231 more");
        assertThat(node.delivery("list")).hasLineCount(1 + 251);
    }

    @Test
    void aRehearsalAcceptsEventsWithoutKafkaAndHasNoSender() throws Exception {
        String kafka = "orders: { kafka: { brokers: [\"127.0.0.1:" + FreePorts.next() + "\"], topic: orders } }";
        node.write(OperatedNode.topics("orders").replace("orders: {}", kafka) + billing(""));
        node.start("--rehearsal");
        node.publish("orders", "rehearsed");
        node.create("extra", "orders", inbox.url("billing"), "");
        node.awaitIn("/metrics", "headgate_subscription_backlog{subscription=\"billing\",topic=\"orders\"} 1.0");
        assertThat(node.get("/metrics")).contains("headgate_delivery_lease 0.0");
        assertThat(node.delivery("topics")).contains("embedded");
        node.stop();
        assertThat(inbox.accepted("billing")).isEmpty();
        assertThat(node.directory.resolve("data/events")).doesNotExist();
    }
}
