package io.quorumfence.lab.chaos;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What one of libvirt's XML files says of a VM.
 *
 * @param file the file's name without {@code .xml}
 * @param disks the image of each disk that the VM writes and does not share, by target
 * @param edit the description, which each random edit changes
 */
record Domain(
        String host,
        String file,
        String uuid,
        String name,
        Map<String, String> disks,
        String edit,
        boolean autostart,
        boolean isInBackup) {
    private static final Pattern DOMAIN = Pattern.compile("(?s)<domain .*?</domain>");
    private static final Pattern DISK = Pattern.compile("(?s)<disk .*?</disk>");

    Domain {
        disks = Map.copyOf(disks);
    }

    /** The first domain in a definition, status file or snapshot, in the layout that libvirt writes. */
    static Optional<Domain> parse(String host, String file, String xml, boolean autostart) {
        return DOMAIN.matcher(xml).results().findFirst().map(found -> {
            String domain = found.group();
            Map<String, String> disks = new HashMap<>();
            DISK.matcher(domain)
                    .results()
                    .map(disk -> disk.group())
                    .filter(disk -> !disk.contains("<shareable/>") && !disk.contains("<readonly/>"))
                    .forEach(
                            disk -> disks.put(first("<target dev='(.*?)'", disk), first("<source file='(.*?)'", disk)));
            return new Domain(
                    host,
                    file,
                    first("<uuid>(.*?)<", domain),
                    first("<name>(.*?)<", domain),
                    disks,
                    first("<description>(.*?)<", domain),
                    autostart,
                    xml.contains("<domainbackup"));
        });
    }

    private static String first(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        return matcher.find() ? matcher.group(1) : "";
    }

    String systemDisk() {
        return disks.getOrDefault("vda", "");
    }

    Set<String> images() {
        return new TreeSet<>(disks.values());
    }

    String label() {
        return name + " (" + uuid + ") on " + host;
    }
}
