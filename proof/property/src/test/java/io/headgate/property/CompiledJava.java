package io.headgate.property;

import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compiles Java expressions as if they were pasted into a test, and returns their values. */
final class CompiledJava {
    private CompiledJava() {}

    /** The values of some expressions, which are compiled together. */
    static List<@Nullable Object> evaluate(List<String> expressions) throws ReflectiveOperationException {
        StringBuilder source = new StringBuilder("""
                package io.headgate.property;
                import io.headgate.property.GeneratorCase.*;
                import java.math.*;
                import java.net.*;
                import java.time.*;
                import java.util.*;
                import java.util.concurrent.TimeUnit;
                class Pasted {
                """);
        for (int i = 0; i < expressions.size(); i++) {
            source.append("static Object value")
                    .append(i)
                    .append("() throws Exception { return ")
                    .append(expressions.get(i))
                    .append("; }\n");
        }
        Class<?> pasted = compile(source.append("}\n").toString());
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < expressions.size(); i++) {
            var method = pasted.getDeclaredMethod("value" + i);
            method.setAccessible(true);
            values.add(method.invoke(null));
        }
        return values;
    }

    private static Class<?> compile(String source) throws ReflectiveOperationException {
        // In the package of the tests, whose records may be package-private: defined by the loader that has them.
        byte[] bytes =
                InMemoryCompiler.classes("Pasted", source).values().iterator().next();
        return MethodHandles.lookup().defineHiddenClass(bytes, true).lookupClass();
    }
}
