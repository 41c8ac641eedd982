package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.release.OtherMachine.Running;
import io.headgate.testkit.Counterparts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("exhaustive")
final class ImageTest {
    @TempDir
    private Path folder = Path.of("");

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(each -> texts.add(each.asString()));
        return texts;
    }

    @Test
    void itsLayersAreWhatAContainerServesWith() throws Exception {
        Counterparts.require("skopeo", "curl");
        Path image = MadePackages.get().trained("*-image-*.tar");
        Path copy = folder.resolve("copy");
        // Checks every digest. Names no registry, and asks none.
        Shell.run("skopeo", "copy", "--insecure-policy", "oci-archive:" + image, "dir:" + copy)
                .ok();
        String config = Shell.run("skopeo", "inspect", "--config", "docker-archive:" + image)
                .ok();
        JsonNode about = new JsonMapper().readTree(config).get("config");
        assertThat(about.get("User").asString()).matches("[1-9][0-9]*:[1-9][0-9]*");
        assertThat(about.get("StopSignal").asString()).isEqualTo("SIGTERM");
        assertThat(about.get("ExposedPorts").has("8080/tcp")).isTrue();

        JsonNode manifest = new JsonMapper().readTree(Files.readString(copy.resolve("manifest.json")));
        Path machineFolder = Files.createDirectory(folder.resolve("machine"));
        try (var machine = OtherMachine.start(machineFolder)) {
            for (JsonNode layer : manifest.get("layers")) {
                machine.unpackLayer(copy.resolve(layer.get("digest").asString().replace("sha256:", "")));
            }
            String user = about.get("User").asString();
            List<String> environment = new ArrayList<>(texts(about.get("Env")));
            environment.add("HEADGATE_OPTS=-Xlog:class+load");
            List<String> command = texts(about.get("Entrypoint"));
            command.addAll(texts(about.get("Cmd")));
            Running node = machine.start(OtherMachine.IMAGE, user, environment, command);
            node.awaitLine("ready:");
            assertThat(machine.run("curl -sS http://127.0.0.1:8080/hello").ok()).isEqualTo("hello from Headgate\n");
            assertThat(node.stop()).isZero();
            List<String> ours = Files.readString(node.log())
                    .lines()
                    .takeWhile(line -> !line.contains("ready:"))
                    .filter(line -> line.contains("io.headgate.") && line.contains(" source: "))
                    // The JVM caches neither the classes of type switches nor all lambdas of the components.
                    .filter(line -> !line.contains("$$TypeSwitch"))
                    .filter(line -> !line.matches(".*[.](component|node)[.].*[$][$]Lambda.*"))
                    .toList();
            assertThat(ours)
                    .as("a start takes all that it needs from the AOT cache")
                    .anyMatch(line -> line.contains("io.headgate.server.Main source: shared objects file"))
                    .allMatch(line -> line.contains(" source: shared objects file"));
        }
    }
}
