/**
 * By what a side of TLS is known, and by what it knows others: private keys, certificates and authorities, read from
 * files as people have them, and read again when they are renewed. Whoever speaks TLS in Headgate has its files from
 * here, so that one file means the same everywhere.
 *
 * <h2>What is read</h2>
 * <p>{@link io.headgate.pki.PemFile} takes what OpenSSL, acme.sh, certbot and HAProxy write: blocks in PEM (RFC
 * 7468) in any order, with any text around them. Keys are PKCS #8, PKCS #1 or SEC 1; one that is encrypted is refused
 * with the command that mends it, since nobody is there to type a passphrase when a server starts.
 *
 * <h2>Whom to trust</h2>
 * <p>{@link io.headgate.pki.TrustedCas} are a PEM file too, or the word {@code system}: those that the machine
 * trusts, from where its distribution keeps them up to date.
 *
 * <h2>Making them</h2>
 * <p>{@link io.headgate.pki.CertificateIssuer} is an authority of one's own: for the nodes of a cluster, for a demo,
 * and for whoever has to be taken for others in a rehearsal.
 *
 * <h2>Addresses</h2>
 * <p>{@link io.headgate.pki.AddressText} formats the IP address of a peer, so that every module writes it alike.
 *
 * <h2>Renewal</h2>
 * <p>{@link io.headgate.pki.FileReloader} holds what was made of files and makes it anew when their content changes.
 * Whoever opens a connection asks it for the newest; open connections go on as they are. A renewal takes several files,
 * which are written one after the other: what does not fit together leaves the old in force.
 *
 * {@snippet lang=java :
 * try (var tls = Renewed.of(List.of(certificate, key), () -> context(CertifiedKey.read(certificate, key)))) {
 *     connection.speak(tls.get());
 * }
 * }
 */
@NullMarked
package io.headgate.pki;

import org.jspecify.annotations.NullMarked;
