package io.quorumfence.agent.peer.datagram;

/** Why a datagram was dropped. The log and the metrics name it, so an operator can find a wrong key or address. */
public enum DropCause {
    MALFORMED("its bytes do not form a message"),
    VERSION("it has another format version"),
    CELL("it belongs to another cell"),
    MAC("its MAC is wrong"),
    STRANGER("it names a sender that is not a member of the cell"),
    MISADDRESSED("it is meant for another host"),
    SOURCE_ADDRESS("its sender has another address on this network");

    private final String text;

    DropCause(String text) {
        this.text = text;
    }

    /** Half a sentence for people. */
    public String text() {
        return text;
    }
}
