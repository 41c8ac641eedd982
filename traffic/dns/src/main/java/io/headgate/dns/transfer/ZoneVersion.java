package io.headgate.dns.transfer;

/** The content of a zone together with the serial that names it. */
public record ZoneVersion(long serial, ZoneContent content) {}
