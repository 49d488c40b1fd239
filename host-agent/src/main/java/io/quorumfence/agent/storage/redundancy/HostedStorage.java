package io.quorumfence.agent.storage.redundancy;

import io.quorumfence.model.Redundancy;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/**
 * A kind of storage that may run on this host, and how to ask it whether it can spare the host for a reboot.
 *
 * @param isHere starts no program and sends nothing to the storage
 * @param question blocks for a bounded time. Empty if nothing depends on this host. The message of its {@code
 *     IOException} says why the storage could not be asked, and what to do
 */
record HostedStorage(String name, BooleanSupplier isHere, Callable<Optional<Redundancy>> question) {}
