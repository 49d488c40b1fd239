package io.quorumfence.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A quorum storage that a host reaches as a client of a service, without a file or device of its own. */
public sealed interface RemoteStorage {
    /** Names the storage in messages, where another one has its path. */
    String place();

    /** Tells one cluster from another. */
    String cluster();

    /**
     * One object in a Ceph pool.
     *
     * @param user the cephx user, without {@code client.}
     * @param keyring empty for the one that {@code cephConf} names or Ceph finds by itself
     */
    record Rados(String cephConf, String user, Optional<String> keyring, String pool, String object, Duration timeout)
            implements RemoteStorage {
        @Override
        public String place() {
            return "rados:" + pool + "/" + object;
        }

        @Override
        public String cluster() {
            return cephConf;
        }
    }

    /**
     * The keys below one prefix in an etcd cluster.
     *
     * @param endpoints client URLs of the members, without a path
     * @param prefix without a slash at its end
     * @param compact whether agents compact the cluster's history
     */
    record Etcd(List<String> endpoints, String prefix, Tls tls, boolean compact, Duration timeout)
            implements RemoteStorage {
        public Etcd {
            endpoints = List.copyOf(endpoints);
        }

        @Override
        public String place() {
            return "etcd:" + prefix;
        }

        @Override
        public String cluster() {
            return String.join(",", endpoints);
        }
    }

    /** PEM files. Without {@code ca} the authorities of the Java runtime are trusted. */
    record Tls(Optional<String> ca, Optional<String> certificate, Optional<String> key) {
        public static final Tls NONE = new Tls(Optional.empty(), Optional.empty(), Optional.empty());
    }
}
