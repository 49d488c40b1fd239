package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.IntentState;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * Runs the daily commands against fixed answers on loopback, so that the JVM can list the classes that they load.
 * {@code qf-classes} makes an archive of those, from which {@code qf} starts. It contacts no coordinator.
 */
public final class Rehearsal {
    /** It protects nothing: the key store is made for one rehearsal. */
    static final String PASSWORD = "rehearsal";

    private static final String STATUS = """
            {"verdict": "healthy", "warnings": [], "cells": [{"cell": "c", "verdict": "healthy", "headline": "",
             "nextStep": "", "findings": [], "summary": [""], "outlook": "", "incidents": [], "vmCounts": {}, "vms": [],
             "hosts": [{"host": "h", "state": "up", "nextStep": "", "selfFencing": "ready", "alerts": []}],
             "alerts": [], "failover": {}, "risks": {"vms": [], "nextStep": ""}, "recovery": "restart",
             "coordinators": {"listed": 3, "running": 3, "down": []}, "migrations": []}]}""";
    /** Fits a host, a VM and an intent. */
    private static final String OTHER = """
            {"vm": "v", "name": "v", "host": "h", "state": "done", "goal": "start", "detail": "", "partners": []}""";

    private Rehearsal() {}

    /** @param args a PKCS #12 file in a directory that it may write to, with the key "authority" and one for
     *     127.0.0.1 that it has signed */
    public static void main(String[] args) throws IOException, GeneralSecurityException {
        Qf.prepare();
        System.exit(run(Path.of(args[0])));
    }

    /** Returns the highest exit code. */
    static int run(Path keyFile) throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance(keyFile.toFile(), PASSWORD.toCharArray());
        byte[] certificate = keys.getCertificate("authority").getEncoded();
        keys.deleteEntry("authority");
        KeyManagerFactory identity = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        identity.init(keys, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(identity.getKeyManagers(), null, null);
        Path home = keyFile.toAbsolutePath().resolveSibling("home");
        Path saved = Files.createDirectories(home.resolve(".config/quorumfence"));
        Files.writeString(
                saved.resolve("ca.pem"),
                "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(certificate)
                        + "\n-----END CERTIFICATE-----\n");
        Files.writeString(saved.resolve("token"), PASSWORD);
        try (ServerSocket server =
                tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Files.writeString(saved.resolve("coordinator"), "https://127.0.0.1:" + server.getLocalPort());
            serve(server);
            Map<String, String> environment =
                    Credentials.withHome(Map.of("HOME", home.toString(), "QF_ETC", home.toString()));
            PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
            int worst = 0;
            for (String line : List.of(
                    "status", "-o text status", "status --help", "vm start v h", "-o json vm start v", "--help")) {
                worst = Math.max(worst, Qf.execute(environment, out, out, line.split(" ", -1)));
            }
            return worst;
        }
    }

    /** Each connection has a thread, because it stays open as a coordinator's does. */
    private static void serve(ServerSocket server) {
        Thread next = new Thread(() -> {
            try (Socket caller = server.accept()) {
                serve(server);
                var in = new BufferedReader(new InputStreamReader(caller.getInputStream(), StandardCharsets.UTF_8));
                for (String request = in.readLine(); request != null; request = in.readLine()) {
                    answer(request, in, caller);
                }
            } catch (IOException e) {
                // The command reports it, or the rehearsal is over.
            }
        });
        next.setDaemon(true);
        next.start();
    }

    private static void answer(String request, BufferedReader in, Socket caller) throws IOException {
        long length = 0;
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Long.parseLong(line.substring(line.indexOf(':') + 1).strip());
            }
        }
        var unused = in.skip(length);
        String body = request.contains("/v1/status") ? STATUS : OTHER;
        String head = "HTTP/1.1 " + (request.startsWith("POST") ? 202 : 200) + " OK\r\n" + IntentState.HEADER
                + ": i\r\nContent-Length: " + body.length() + "\r\n\r\n";
        caller.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
    }
}
