package io.headgate.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.bench.proxy.HeadgateHttp;
import io.headgate.bench.proxy.NginxHttp;
import io.headgate.bench.proxy.ProxySubject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BenchArgumentsTest {
    private static final Set<String> KNOWN = Set.of("rounds", "subjects", "variant", "headgate-args");

    @Test
    void variantsAreSubjectsOfTheirOwnName() {
        var arguments = BenchArguments.parse(
                KNOWN, "--subjects", "nginx", "--variant", "nio=-Da=b", "--markdown", "--variant", "epoll=");
        assertThat(ProxySubject.select(arguments, Path.of("/opt/headgate")))
                .containsExactly(
                        new NginxHttp(),
                        new HeadgateHttp(new HeadgateBuild("nio", Path.of("/opt/headgate"), "-Da=b")),
                        new HeadgateHttp(new HeadgateBuild("epoll", Path.of("/opt/headgate"), "")));
        assertThat(arguments.flag("markdown")).isTrue();
    }

    @Test
    void aVariantThatIsAFolderIsTheHeadgateOfThatCheckout(@TempDir Path folder) throws IOException {
        var checkout = Files.createDirectory(folder.resolve("the old - one"));
        var launcher = Files.createFile(checkout.resolve("headgate"));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        var here = Path.of("/opt/headgate");
        assertThat(HeadgateBuild.variant("before=" + checkout, here))
                .isEqualTo(new HeadgateBuild("before", checkout, ""));
        assertThat(HeadgateBuild.variant("before=" + checkout + "/ -Xmx1g -Da=b", here))
                .isEqualTo(new HeadgateBuild("before", checkout, "-Xmx1g -Da=b"));
    }

    @Test
    void aFolderWithoutALauncherIsRefusedWithWhatWasExpected(@TempDir Path folder) throws IOException {
        Files.createFile(folder.resolve("headgate"));
        for (var unusable : List.of(folder, folder.resolve("missing"))) {
            assertThatExceptionOfType(BenchUsageException.class)
                    .isThrownBy(() -> HeadgateBuild.variant("before=" + unusable, Path.of("/opt/headgate")))
                    .withMessageStartingWith("--variant: before=" + unusable + " (expected: ")
                    .withMessageContaining("its launcher " + unusable.resolve("headgate"));
        }
    }

    @Test
    void whatIsWrongIsNamedWithWhatWasExpected() {
        assertWrong("--round", "--round", "3").contains("--rounds");
        assertWrong("--rounds", "--rounds").contains("no value");
        assertThatExceptionOfType(BenchUsageException.class)
                .isThrownBy(() -> BenchArguments.parse(KNOWN, "--rounds", "0").number("rounds", 1, 3))
                .withMessage("--rounds: 0 (expected: a whole number 1..1000000)");
        assertThatExceptionOfType(BenchUsageException.class)
                .isThrownBy(() -> ProxySubject.select(
                        BenchArguments.parse(KNOWN, "--variant", "nginx=", "--subjects", "nginx"),
                        Path.of("/opt/headgate")))
                .withMessageContaining("each name once");
    }

    @Test
    void aFlagTakesNoValueAndIsKnownWhereItIsSaid() {
        var arguments = BenchArguments.parse(KNOWN, Set.of("quick"), "--quick", "--rounds", "2");
        assertThat(arguments.flag("quick")).isTrue();
        assertThat(arguments.number("rounds", 1, 3)).isEqualTo(2);
        assertWrong("--quick", "--quick").contains("unknown");
    }

    private static org.assertj.core.api.AbstractStringAssert<?> assertWrong(String option, String... commandLine) {
        var wrong = org.assertj.core.api.Assertions.catchThrowableOfType(
                BenchUsageException.class, () -> BenchArguments.parse(KNOWN, commandLine));
        return assertThat(wrong.getMessage()).startsWith(option);
    }
}
