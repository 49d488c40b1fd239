package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.admin.setup.CellKeyFiles;
import io.quorumfence.wire.CellCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whom {@code qf cell apply} believes while it renews expired certificates. */
class IssuedByCellTest {
    @Test
    void trustsAnExpiredCertificateOnlyOfItsOwnCell(@TempDir Path directory) throws Exception {
        CellKeyFiles.in(directory.resolve("ours"), 0).make("h1", List.of());
        CellKeyFiles.in(directory.resolve("theirs"), 0);
        X509Certificate[] chain = CellCertificate.read(Files.readAllBytes(directory.resolve("ours/h1/tls/host.pem")))
                .toArray(X509Certificate[]::new);
        assertThatThrownBy(chain[0]::checkValidity).isInstanceOf(CertificateException.class);

        IssuedByCell.read(directory.resolve("ours/_cell/ca.pem")).checkServerTrusted(chain, "EC");
        assertThatThrownBy(() -> IssuedByCell.read(directory.resolve("theirs/_cell/ca.pem"))
                        .checkServerTrusted(chain, "EC"))
                .isInstanceOf(CertificateException.class);
    }
}
