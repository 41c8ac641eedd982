package io.headgate.kubernetes.client;

import java.nio.file.Path;
import java.util.function.Predicate;

/** Decides which credential plugins a kubeconfig may run. It depends on whose configuration names the kubeconfig. */
public sealed interface PluginPolicy {
    /** For a kubeconfig that the process's owner has chosen: any program may run, also from {@code PATH}. */
    record Unrestricted() implements PluginPolicy {}

    /**
     * For a kubeconfig that a shared configuration names, whose authors must not be able to run arbitrary programs. The
     * command is resolved against the kubeconfig's directory, never against {@code PATH}. The kubeconfig may not set
     * environment variables, because {@code LD_PRELOAD} or {@code BASH_ENV} would make an allowed program run other
     * code.
     *
     * @param isAllowed tests the program's absolute path, before each run
     */
    record Restricted(Predicate<Path> isAllowed) implements PluginPolicy {}
}
