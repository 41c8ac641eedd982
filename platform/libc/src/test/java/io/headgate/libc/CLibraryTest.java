package io.headgate.libc;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileInputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CLibraryTest {
    private static final int ENOENT = 2;
    private static final int EBADF = 9;
    private static final int F_SETFL = 4;

    @Test
    void linkedFunctionReturnsItsResult() throws Throwable {
        MethodHandle getpid = CLibrary.link("getpid", FunctionDescriptor.of(JAVA_INT));

        assertThat((int) getpid.invokeExact()).isEqualTo(ProcessHandle.current().pid());
    }

    @Test
    void failedCallStoresErrno() throws Throwable {
        MethodHandle fcntl = CLibrary.linkWithErrno(
                "fcntl",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        try (Arena arena = Arena.ofConfined()) {
            var callState = Errno.allocate(arena);

            assertThat((int) fcntl.invokeExact(callState, -1, F_SETFL, 0)).isEqualTo(-1);
            assertThat(Errno.read(callState)).isEqualTo(EBADF);
        }
    }

    @Test
    void messageIsTheTextInTheJdksExceptions(@TempDir Path directory) {
        String message = Errno.message(ENOENT).orElseThrow();

        assertThatThrownBy(
                        () -> new FileInputStream(directory.resolve("missing").toFile()).close())
                .hasMessageEndingWith("(" + message + ")");
    }
}
