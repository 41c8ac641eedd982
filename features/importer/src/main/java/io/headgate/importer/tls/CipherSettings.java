package io.headgate.importer.tls;

import io.headgate.configuration.model.TlsAlgorithms;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.source.Ledger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Writes a listener's {@code tls.ciphers} and {@code tls.groups}, without the algorithms that Headgate lacks. */
public final class CipherSettings {
    /** The difference from a server that issues no session tickets. */
    public static final String TICKETS = "Headgate issues session tickets, whose keys stay in memory and rotate.";

    private CipherSettings() {}

    /** Applies a cipher list in the format of openssl-ciphers(1), which may also contain IANA names. */
    public static void putCiphers(OutputMap listener, String list, Ledger.Entry directive) {
        List<String> ciphers = ciphers(list);
        directive.translated();
        if (ciphers.isEmpty()) {
            directive.differs("Headgate has none of these TLS 1.2 ciphers, so the listener uses its defaults.");
        } else if (ciphers.size() < TlsAlgorithms.ciphers().size()) {
            listener.map("tls").put("ciphers", ciphers);
        }
    }

    /** Returns the OpenSSL names of the supported ciphers that a list selects, in its order of preference. */
    static List<String> ciphers(String list) {
        Set<String> selected = new LinkedHashSet<>();
        Set<String> banned = new HashSet<>();
        for (String element : list.split("[:, ]+", -1)) {
            String selector = element.replaceFirst("^[!+-]", "").replaceFirst("@.*", "");
            List<String> matching = new ArrayList<>(TlsAlgorithms.ciphers());
            matching.removeIf(cipher -> !selects(selector, cipher));
            if (element.startsWith("!")) {
                banned.addAll(matching);
            } else if (element.startsWith("-")) {
                matching.forEach(selected::remove);
            } else if (element.startsWith("+")) {
                matching.stream().filter(selected::remove).forEach(selected::add);
            } else {
                selected.addAll(matching);
            }
        }
        selected.removeAll(banned);
        return List.copyOf(selected);
    }

    private static boolean selects(String selector, String cipher) {
        return TlsAlgorithms.cipher(selector).equals(TlsAlgorithms.cipher(cipher))
                || Stream.of(selector.split("\\+", -1)).allMatch(keyword -> hasKeyword(cipher, keyword));
    }

    private static boolean hasKeyword(String cipher, String keyword) {
        boolean isEphemeral = cipher.startsWith("ECDHE-");
        boolean isCbc = cipher.endsWith("-SHA");
        return switch (keyword) {
            case "ALL", "DEFAULT", "HIGH", "PROFILE=SYSTEM" -> true;
            case "ECDH", "ECDHE", "EECDH", "kECDHE", "kEECDH" -> isEphemeral;
            case "RSA", "kRSA" -> !isEphemeral;
            case "ECDSA", "aECDSA" -> cipher.contains("ECDSA");
            case "aRSA" -> !cipher.contains("ECDSA");
            case "AES", "AES128", "AES256", "CHACHA20" -> cipher.contains(keyword);
            case "AESGCM" -> cipher.contains("GCM");
            case "SHA", "SHA1", "CBC" -> isCbc;
            case "SSLv3" -> isCbc && !isEphemeral;
            case "TLSv1", "TLSv1.0" -> isCbc && isEphemeral;
            case "TLSv1.2" -> !isCbc;
            default -> false;
        };
    }

    /** Applies a list of key exchange groups. OpenSSL's markers for key shares and optional groups are ignored. */
    public static void putGroups(OutputMap listener, String list, Ledger.Entry directive) {
        directive.translated();
        if (list.matches("auto|DEFAULT")) {
            return;
        }
        List<String> groups = Stream.of(list.split("[:/ ]+"))
                .flatMap(name -> TlsAlgorithms.group(name.replaceFirst("^[*?]+", "")).stream())
                .distinct()
                .toList();
        if (groups.isEmpty()) {
            directive.differs("Headgate has none of these groups, so the listener uses its defaults.");
        } else {
            listener.map("tls").put("groups", groups);
        }
    }
}
