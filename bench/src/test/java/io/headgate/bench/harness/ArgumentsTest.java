package io.headgate.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.bench.proxy.HeadgateHttp;
import io.headgate.bench.proxy.Nginx;
import io.headgate.bench.proxy.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArgumentsTest {
    private static final Set<String> KNOWN = Set.of("rounds", "subjects", "variant", "headgate-args");

    @Test
    void variantsAreSubjectsOfTheirOwnName() {
        var arguments = Arguments.parse(
                KNOWN, "--subjects", "nginx", "--variant", "nio=-Da=b", "--markdown", "--variant", "epoll=");
        assertThat(Subject.select(arguments, Path.of("/opt/headgate")))
                .containsExactly(
                        new Nginx(),
                        new HeadgateHttp(new Headgate("nio", Path.of("/opt/headgate"), "-Da=b")),
                        new HeadgateHttp(new Headgate("epoll", Path.of("/opt/headgate"), "")));
        assertThat(arguments.flag("markdown")).isTrue();
    }

    @Test
    void aVariantThatIsAFolderIsTheHeadgateOfThatCheckout(@TempDir Path folder) throws IOException {
        var checkout = Files.createDirectory(folder.resolve("the old - one"));
        var launcher = Files.createFile(checkout.resolve("headgate"));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        var here = Path.of("/opt/headgate");
        assertThat(Headgate.variant("before=" + checkout, here)).isEqualTo(new Headgate("before", checkout, ""));
        assertThat(Headgate.variant("before=" + checkout + "/ -Xmx1g -Da=b", here))
                .isEqualTo(new Headgate("before", checkout, "-Xmx1g -Da=b"));
    }

    @Test
    void aFolderWithoutALauncherIsRefusedWithWhatWasExpected(@TempDir Path folder) throws IOException {
        Files.createFile(folder.resolve("headgate"));
        for (var unusable : List.of(folder, folder.resolve("missing"))) {
            assertThatExceptionOfType(UsageException.class)
                    .isThrownBy(() -> Headgate.variant("before=" + unusable, Path.of("/opt/headgate")))
                    .withMessageStartingWith("--variant: before=" + unusable + " (expected: ")
                    .withMessageContaining("its launcher " + unusable.resolve("headgate"));
        }
    }

    @Test
    void whatIsWrongIsNamedWithWhatWasExpected() {
        assertWrong("--round", "--round", "3").contains("--rounds");
        assertWrong("--rounds", "--rounds").contains("no value");
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> Arguments.parse(KNOWN, "--rounds", "0").number("rounds", 1, 3))
                .withMessage("--rounds: 0 (expected: a whole number 1..1000000)");
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> Subject.select(
                        Arguments.parse(KNOWN, "--variant", "nginx=", "--subjects", "nginx"), Path.of("/opt/headgate")))
                .withMessageContaining("each name once");
    }

    @Test
    void aFlagTakesNoValueAndIsKnownWhereItIsSaid() {
        var arguments = Arguments.parse(KNOWN, Set.of("quick"), "--quick", "--rounds", "2");
        assertThat(arguments.flag("quick")).isTrue();
        assertThat(arguments.number("rounds", 1, 3)).isEqualTo(2);
        assertWrong("--quick", "--quick").contains("unknown");
    }

    private static org.assertj.core.api.AbstractStringAssert<?> assertWrong(String option, String... commandLine) {
        var wrong = org.assertj.core.api.Assertions.catchThrowableOfType(
                UsageException.class, () -> Arguments.parse(KNOWN, commandLine));
        return assertThat(wrong.getMessage()).startsWith(option);
    }
}
