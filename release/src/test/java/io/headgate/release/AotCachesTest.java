package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AotCachesTest {
    @Test
    void aFailedTrainingRunFailsTheBuild(@TempDir Path folder) {
        var release = new ReleaseInputs(folder, "1.0.0", Instant.EPOCH, /* isLinux= */ true, "amd64", folder);
        PackageTree failing = new PackageTree().script("bin/headgate", "#!/bin/sh\nexit 3\n");

        assertThatIOException()
                .isThrownBy(() -> AotCaches.train(release, failing, /* seconds= */ 1))
                .withMessage("headgate --make-cache: exit code 3");
    }
}
