package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.S1;

import io.quorumfence.model.HostId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class FileStorageTest implements StorageContract {
    private StorageBench bench;

    @BeforeEach
    void open(@TempDir Path directory) {
        bench = new StorageBench(directory);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Override
    public StorageBench bench() {
        return bench;
    }

    @Override
    public AutoCloseable hang(HostId host) {
        return StorageBench.stopped(List.of(bench.workerOf(host.value(), S1)));
    }
}
