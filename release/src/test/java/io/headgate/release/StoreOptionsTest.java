package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests the JVM options and AOT caches that both launchers select, such as those of the {@code store} commands. */
@Tag("slow")
final class StoreOptionsTest {
    /** Prints its arguments, or writes them into the AOT cache that they ask for. */
    private static final String JAVA = """
        #!/bin/sh
        for word; do
          case $word in -XX:AOTCacheOutput=*) exec >"${word#*=}" ;; esac
        done
        printf '%s\\n' "$@"
        """;

    private static final String NO_PROFILES = "-XX:-AOTReplayTraining";
    private static final List<String> CACHES = List.of("proxy", "node", "store", "cli");

    @TempDir
    private Path directory = Path.of("");

    private Path home = Path.of("");

    @BeforeEach
    void installJava() throws IOException {
        home = directory.toRealPath().resolve("a home");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        write("jdk/bin/java", JAVA);
        write("jdk/bin/javac", "");
    }

    @Test
    void theLauncherOfACheckoutSelectsByCommand() throws Exception {
        checkOut();
        run("headgate", "--make-cache");
        assertSelection("headgate", "release/store-options", "server/target/headgate/NAME.aot");
        assertOnlyHandoverHasLowPriority("headgate");
    }

    @Test
    void aCheckoutTrainsOnlyOnRequestAndIgnoresCachesOfOlderJars() throws Exception {
        checkOut();
        Path output = home.resolve("server/target/headgate");
        String cache = "-XX:AOTCache=" + output.resolve("proxy.aot");
        assertThat(run("headgate", "run")).doesNotContain(cache);
        assertThat(output).isDirectoryNotContaining("glob:**.aot");

        assertThat(run("headgate", "--make-cache")).contains("headgate: creating the AOT cache proxy");
        assertThat(run("headgate", "--make-cache")).containsExactly("headgate: the AOT caches are up to date");
        assertThat(run("headgate", "run")).contains(cache);

        Files.setLastModifiedTime(output.resolve("trained"), FileTime.fromMillis(0));
        assertThat(run("headgate", "run")).doesNotContain(cache);
    }

    @Test
    void theLauncherOfAnInstallationSelectsByCommand() throws Exception {
        install();
        run("bin/headgate", "--make-cache");
        assertSelection("bin/headgate", "lib/store-options", "lib/NAME-1.aot");
        assertOnlyHandoverHasLowPriority("bin/headgate");
    }

    @Test
    void anInstallationPrefersItsOwnCachesToThoseOfThePackage() throws Exception {
        install();
        for (String cache : CACHES) {
            write("lib/aot/" + cache + ".aot", "");
        }

        run("bin/headgate", "--make-cache");

        assertThat(run("bin/headgate", "run")).contains("-XX:AOTCache=" + home.resolve("lib/aot/proxy.aot"));
        assertThat(run("bin/headgate", "store")).contains("-XX:AOTCache=" + home.resolve("lib/aot/store.aot"));

        run("bin/headgate", "--make-cache", "90");

        assertThat(run("bin/headgate", "run")).contains("-XX:AOTCache=" + home.resolve("lib/proxy-1.aot"));
        assertThat(Files.readAllLines(home.resolve("lib/store-1.aot"))).endsWith("store", "--seconds", "90");
    }

    @ParameterizedTest
    @FieldSource("CACHES")
    void aDamagedCacheOfThePackageIsReplaced(String damaged) throws Exception {
        install();
        for (String cache : CACHES) {
            write("lib/aot/" + cache + ".aot", "");
        }
        write("jdk/bin/java", JAVA + "case $* in *+VerifySharedSpaces*/aot/" + damaged + ".aot*) exit 1 ;; esac\n");

        run("bin/headgate", "--make-cache");

        assertThat(home.resolve("lib/" + damaged + "-1.aot")).exists();
    }

    @Test
    void onlyJava25GetsTheOptionsThatLaterVersionsReject() throws Exception {
        checkOut();
        install();
        assertThat(MadePackages.ROOT.resolve("release/java-options")).content().doesNotContain("ProfileDelayFactor");
        for (String launcher : List.of("headgate", "bin/headgate")) {
            write("jdk/release", "JAVA_VERSION=\"25.0.3\"\n");
            assertThat(run(launcher, "run")).contains("-XX:Tier0ProfileDelayFactor=1", "-XX:Tier2ProfileDelayFactor=1");
            assertThat(run(launcher, "run")).contains("-XX:+AOTCompileEagerly");
            assertThat(run(launcher, "store", "serve")).doesNotContain("-XX:+AOTCompileEagerly");

            write("jdk/release", "JAVA_VERSION=\"26\"\n");
            assertThat(run(launcher, "run"))
                    .noneMatch(word -> word.isEmpty() || word.matches(".*(ProfileDelayFactor|AOTCompileEagerly).*"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, 268435456, small",
        "0::/, memory.max, 536870912, large",
        "0::/, memory.max, max, large",
        "0::/edge.slice/headgate.service, edge.slice/memory.max, 268435456, small",
        "0::/edge.slice/headgate.service, other.slice/memory.max, 268435456, large",
        "4:memory:/docker/1, memory/memory.limit_in_bytes, 268435456, small",
        "4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, large"
    })
    void aSmallMemoryLimitIsFoundInBothVersionsOfCgroups(String group, String file, String limit, String expected)
            throws Exception {
        copy("release/find-java", "find-java");
        write("cgroup", "1:cpu:/\n" + group + "\n");
        write("mount/" + file, limit + "\n");
        String script = ". ./find-java; if has_little_memory cgroup mount; then echo small; else echo large; fi";

        assertThat(Shell.run(home, Map.of(), List.of("sh", "-euc", script)).ok())
                .isEqualToIgnoringNewLines(expected);
    }

    @Test
    void aNodeWithLittleMemoryStartsSmall() throws Exception {
        copy("release/find-java", "find-java");
        String script = ". ./find-java; has_little_memory() { true; }; try_java jdk java; select_compiler_options run;"
                + " echo $compiler_options";

        assertThat(Shell.run(home, Map.of(), List.of("sh", "-euc", script)).ok())
                .contains("-Xms24m", "-XX:CICompilerCount=2", "-Dio.netty.allocator.chunkReuseQueueCapacity=4")
                .doesNotContain("AOTCompileEagerly");
    }

    @Test
    void theBuildGetsAHomeAndNoSecondCollector() throws Exception {
        checkOut();
        copy(".mvn/environment", ".mvn/environment");
        write("mvnw", "#!/bin/sh\necho \"home=$HOME $MAVEN_OPTS $JAVA_TOOL_OPTIONS\"\n");
        var environment = Map.of(
                "HEADGATE_JAVA_HOME",
                home.resolve("jdk").toString(),
                "MAVEN_OPTS",
                "-XX:+UseG1GC -Xmx1g",
                "JAVA_TOOL_OPTIONS",
                "-Da=b -XX:+UseZGC");

        assertThat(Shell.run(home, environment, List.of("env", "-u", "HOME", "./headgate"))
                        .ok())
                .contains("starting Maven");

        assertThat(home.resolve("server/target/headgate/build.log"))
                .content()
                .contains("home=/", "-Xmx1g", "-Da=b")
                .doesNotContain("-XX:+Use");
    }

    @Test
    void everyUserCanReadTheCaches() throws Exception {
        install();
        Map<String, String> environment =
                Map.of("HEADGATE_JAVA_HOME", home.resolve("jdk").toString());

        Shell.run(home, environment, List.of("sh", "-c", "umask 077; bin/headgate --make-cache"))
                .ok();

        assertThat(Files.getPosixFilePermissions(home.resolve("lib/proxy-1.aot")))
                .isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
    }

    @Test
    void aMistypedTrainingTimeKeepsTheCaches() throws Exception {
        install();
        run("bin/headgate", "--make-cache");

        Shell.Said mistyped = Shell.run(
                home,
                Map.of("HEADGATE_JAVA_HOME", home.resolve("jdk").toString()),
                List.of(home.resolve("bin/headgate").toString(), "--make-cache", "1m"));

        assertThat(mistyped.exitCode()).isEqualTo(2);
        assertThat(mistyped.text()).contains("--make-cache: 1m (expected: ");
        assertThat(home.resolve("lib/proxy-1.aot")).exists();
    }

    @Test
    void theOptionsSuitOtherCollectorsAndSmallHeaps() throws Exception {
        for (String collector : List.of("-XX:+UseG1GC", "-XX:+UseSerialGC", "-XX:+UseZGC")) {
            String output = Shell.run(
                            Path.of(System.getProperty("java.home"), "bin/java").toString(),
                            "@" + MadePackages.ROOT.resolve("release/java-options"),
                            "@" + MadePackages.ROOT.resolve("release/store-options"),
                            collector,
                            "-Xmx64m",
                            "-XX:-AOTCompileEagerly",
                            "-version")
                    .ok();
            assertThat(output).as(collector).doesNotContainIgnoringCase("warning");
        }
    }

    private void checkOut() throws IOException {
        copy("headgate", "headgate");
        copy("release/find-java", "release/find-java");
        write("server/target/headgate/lib/headgate.jar", "");
    }

    @Test
    void theCLocaleIsReplacedByOneInWhichJavaOpensAnyPath() throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/usr/lib/locale/C.utf8")), "needs the locale C.UTF-8");
        install();
        write("jdk/bin/java", "#!/bin/sh\nexec locale charmap\n");

        for (String variable : List.of("LC_ALL", "LC_CTYPE", "LANG")) {
            var environment = new HashMap<>(Map.of("LC_ALL", "", "LC_CTYPE", "", "LANG", ""));
            environment.put(variable, "POSIX");
            environment.put("HEADGATE_JAVA_HOME", home.resolve("jdk").toString());
            assertThat(Shell.run(
                                    home,
                                    environment,
                                    List.of(home.resolve("bin/headgate").toString()))
                            .ok())
                    .as(variable)
                    .isEqualToIgnoringNewLines("UTF-8");
        }
    }

    private void install() throws IOException {
        copy("release/launcher", "bin/headgate");
        copy("release/find-java", "lib/find-java");
        write("lib/contents", "build=1\nclass_path=headgate.jar\n");
    }

    /** @param caches the path of each cache, with NAME for its name */
    private void assertSelection(String launcher, String options, String caches) throws Exception {
        Function<String, Path> file = name -> home.resolve(caches.replace("NAME", name));
        Function<String, String> cache = name -> "-XX:AOTCache=" + file.apply(name);
        String storeOptions = "@" + home.resolve(options);
        assertThat(run(launcher, "store", "serve"))
                .containsSubsequence(storeOptions, "-Xmx1g", "store", "serve")
                .contains(cache.apply("store"))
                .doesNotContain("-Xms128m");
        assertThat(runWith("-Xms1g", launcher, "store", "serve")).containsSubsequence("-Xms128m", "-Xms1g");
        assertThat(runWith("", launcher, "run")).doesNotContain("-Xms128m", NO_PROFILES);
        assertThat(run(launcher, "store", "serve")).doesNotContain(NO_PROFILES);
        assertThat(run(launcher, "store", "get")).contains(NO_PROFILES);
        for (String name : CACHES) {
            assertThat(Files.readAllLines(file.apply(name))).endsWith("train", name);
        }
        write("plain.yaml", "data-stores: {}\n# store: {}\nheaders:\n  store: a\n");
        write("a node.yaml", "node: { name: a }\r\n\"store\": {}\r\n");
        write("member.yaml", "\uFEFFmember: {}\n");
        assertThat(run(launcher, "run", "store", "plain.yaml"))
                .doesNotContain(storeOptions, "")
                .contains(cache.apply("proxy"));
        assertThat(run(launcher, "run", "--workers", "2", "a node.yaml")).contains(cache.apply("node"));
        assertThat(run(launcher, "run", "member.yaml")).contains(cache.apply("node"));
        for (String text : List.of(
                "# a: b\n---\n  node: { name: a }\n  store: {}\n",
                "{\n\t\"node\": {},\n\t\"member\" : {}\n}",
                "{\"node\":{},\"store\":{}}")) {
            write("other", text);
            assertThat(run(launcher, "run", "other")).as(text).contains(cache.apply("node"));
        }
        write("other", "{\n  \"pools\": {\n    \"store\": {}\n  }\n}");
        assertThat(run(launcher, "run", "other")).contains(cache.apply("proxy"));
        assertThat(run(launcher, "demo")).contains(cache.apply("node"));
        assertThat(run(launcher, "check", "member.yaml")).contains(cache.apply("cli"), "-XX:TieredStopAtLevel=1");
        assertThat(run(launcher)).doesNotContain(storeOptions, "").contains(cache.apply("cli"));
        assertThat(run(launcher, "handover", "1")).noneMatch(word -> word.startsWith("-XX:AOTCache="));
    }

    private void assertOnlyHandoverHasLowPriority(String launcher) throws Exception {
        write("jdk/bin/java", "#!/bin/sh\nexec nice\n");

        assertThat(run(launcher, "run")).containsExactly(Shell.run("nice").ok().strip());
        assertThat(run(launcher, "handover", "1"))
                .containsExactly(Shell.run("nice", "nice").ok().strip());
    }

    private List<String> run(String launcher, String... arguments) throws IOException, InterruptedException {
        return runWith("-Xmx1g", launcher, arguments);
    }

    /** Returns the arguments that the launcher passes to Java. */
    private List<String> runWith(String javaOptions, String launcher, String... arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(home.resolve(launcher).toString()));
        command.addAll(List.of(arguments));
        var environment = Map.of("HEADGATE_JAVA_HOME", home.resolve("jdk").toString(), "HEADGATE_OPTS", javaOptions);
        return Shell.run(home, environment, command).ok().lines().toList();
    }

    private void copy(String source, String target) throws IOException {
        write(target, Files.readString(MadePackages.ROOT.resolve(source)));
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
