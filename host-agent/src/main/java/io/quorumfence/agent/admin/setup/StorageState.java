package io.quorumfence.agent.admin.setup;

/**
 * What one host knows of a change to certain quorum storages. From all hosts' answers, {@code qf cell apply} decides
 * whether the change is still to be made, and which host carries it out.
 *
 * @param version of the newest record that it knows; 0 for none
 * @param done whether that record is open on those storages
 * @param leads whether it is configured with the storages that the change leaves, and so can carry it out
 */
record StorageState(long version, boolean done, boolean leads) {
    String text() {
        return version + " " + done + " " + leads;
    }

    static StorageState of(String text) {
        String[] words = text.strip().split(" ", 3);
        return new StorageState(
                Long.parseLong(words[0]), Boolean.parseBoolean(words[1]), Boolean.parseBoolean(words[2]));
    }
}
