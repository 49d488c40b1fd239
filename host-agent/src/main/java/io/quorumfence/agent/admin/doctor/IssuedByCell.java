package io.quorumfence.agent.admin.doctor;

import io.quorumfence.wire.CellCertificate;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.X509TrustManager;

/**
 * Trusts a server whose certificate was valid under the cell's authority when it was issued. Commands can thus still
 * ask an agent whose certificate has expired, as they must before they restart it with a new one.
 */
record IssuedByCell(List<X509Certificate> authorities) implements X509TrustManager {
    static IssuedByCell read(Path file) throws IOException {
        try {
            return new IssuedByCell(CellCertificate.read(SmallFile.bytes(file)));
        } catch (CertificateException e) {
            throw new IOException(file + " holds no certificate in PEM form", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            PKIXParameters rules = new PKIXParameters(authorities.stream()
                    .map(authority -> new TrustAnchor(authority, null))
                    .collect(Collectors.toSet()));
            rules.setRevocationEnabled(false);
            rules.setDate(chain[0].getNotBefore());
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(chain)), rules);
        } catch (GeneralSecurityException e) {
            throw new CertificateException("the cell's authority has not issued this certificate", e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("this side is never a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.toArray(X509Certificate[]::new);
    }
}
