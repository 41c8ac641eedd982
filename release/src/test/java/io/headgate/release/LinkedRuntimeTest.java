package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system-package")
final class LinkedRuntimeTest {
    /** Named by classes that nobody loads here. */
    private static final Set<String> NOT_NEEDED = Set.of(
            "java.desktop", // Jackson knows the annotations of JavaBeans, where they are
            "java.compiler" // the source generators of Vert.x and of Agrona, in cel-java
            );

    @Test
    void whateverTheClassPathNamesOfTheJdkIsLinked() throws IOException {
        List<String> command = new ArrayList<>(List.of("--multi-release", "25", "--ignore-missing-deps", "-summary"));
        // acme4j requires the automatic module of jose4j, which jdeps finds only on the module path.
        try (var jars = Files.newDirectoryStream(MadePackages.LIB, "jose4j-*.jar")) {
            jars.forEach(jar -> command.addAll(List.of("--module-path", jar.toString())));
        }
        try (var jars = Files.newDirectoryStream(MadePackages.LIB, "*.jar")) {
            jars.forEach(jar -> command.add(jar.toString()));
        }
        var said = new StringWriter();
        ToolProvider.findFirst("jdeps")
                .orElseThrow()
                .run(new PrintWriter(said), new PrintWriter(said), command.toArray(String[]::new));
        Set<String> named = new TreeSet<>();
        var module = Pattern.compile("-> ((?:java|jdk)\\.[a-z.]+)$", Pattern.MULTILINE)
                .matcher(said.toString());
        while (module.find()) {
            named.add(module.group(1));
        }
        named.remove("java.base");
        named.removeAll(NOT_NEEDED);
        assertThat(named).isNotEmpty().isSubsetOf(LinkedRuntime.MODULES);
    }
}
