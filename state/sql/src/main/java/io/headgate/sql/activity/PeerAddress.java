package io.headgate.sql.activity;

/** The address from which a client is connected, with its IP address as text. */
public record PeerAddress(String host, int port) {}
