package io.headgate.node.kubernetes;

import io.headgate.kubernetes.client.KubernetesAccess;
import io.headgate.kubernetes.settings.ControllerSettings;

/**
 * The command line of {@code headgate run --kubernetes}.
 *
 * @param probePort on the controller's bind address
 */
public record KubernetesSettings(KubernetesAccess access, ControllerSettings controller, int probePort) {}
