package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class AotCachesTest {
    @Test
    void aFailedTrainingRunCostsOnlyItsOwnCache(@TempDir Path folder) throws Exception {
        var release = new ReleaseInputs(folder, "1.0.0", Instant.EPOCH, /* isLinux= */ true, "amd64", folder);
        PackageTree installation = new PackageTree()
                .script("bin/headgate", Files.readString(MadePackages.ROOT.resolve("release/launcher")))
                .file("lib/find-java", MadePackages.ROOT.resolve("release/find-java"))
                .text("runtime/release", "JAVA_VERSION=25\n")
                .text("lib/contents", "build=1\nclass_path=headgate.jar\nexport TMPDIR=$home\n")
                .script("runtime/bin/java", """
                        #!/bin/sh
                        for word; do
                          case $word in -XX:AOTCacheOutput=*/store-1.aot.new) exec echo >"${word#*=}" ;; esac
                        done
                        exit 3
                        """);
        List<String> warnings = new ArrayList<>();

        PackageTree caches = AotCaches.train(release, installation, /* seconds= */ 1, warnings::add);

        assertThat(caches.entries()).containsKey("lib/aot/store.aot").doesNotContainKey("lib/aot/proxy.aot");
        assertThat(warnings).singleElement().asString().contains("warning: a training run failed");
    }
}
