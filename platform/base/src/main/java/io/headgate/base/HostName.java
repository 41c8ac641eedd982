package io.headgate.base;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The name of this machine. */
public final class HostName {
    private HostName() {}

    /** Returns the kernel's host name in lower case, as nginx does. It need not resolve. Blocks. */
    public static String ofKernel() {
        String name;
        try {
            name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            name = local();
        }
        return name.toLowerCase(Locale.ROOT);
    }

    /** Returns the host name, or {@code localhost} if it does not resolve. May block on DNS. */
    public static String local() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return "localhost";
        }
    }
}
