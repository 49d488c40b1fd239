package io.quorumfence.agent.admin.setup;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.OpenSSHPrivateKeyUtil;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * The key with which hosts fence each other over SSH, in OpenSSH's formats.
 *
 * @param publicKey its type and Base64, without a comment
 */
record FencingKey(String secret, String publicKey) {
    /** What stands before the key in authorized_keys. */
    static final String OPTIONS = "restrict,command=\"/usr/libexec/quorumfence/qf-fence-helper\" ";

    static FencingKey generate() throws IOException {
        Ed25519PrivateKeyParameters key = new Ed25519PrivateKeyParameters(new SecureRandom());
        return new FencingKey(
                CellKeyFiles.pem(new PemObject("OPENSSH PRIVATE KEY", OpenSSHPrivateKeyUtil.encodePrivateKey(key))),
                "ssh-ed25519 "
                        + Base64.getEncoder()
                                .encodeToString(OpenSSHPublicKeyUtil.encodePublicKey(key.generatePublicKey())));
    }

    String publicLine() {
        return publicKey + " quorumfence\n";
    }

    @Override
    public String toString() {
        return publicKey;
    }
}
