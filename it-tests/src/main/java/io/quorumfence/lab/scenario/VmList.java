package io.quorumfence.lab.scenario;

import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The key {@code vms} of a scenario. */
final class VmList {
    private static final String UUID = "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
    private static final Pattern UUID_ELEMENT = Pattern.compile("<uuid>\\s*(" + UUID + ")\\s*</uuid>");

    private final Map<String, String> hosts = new LinkedHashMap<>();
    private final Set<String> idle = new LinkedHashSet<>();
    private final Map<String, String> uuids = new HashMap<>();

    /** @param folder where the XML files are */
    VmList(Keys scenario, List<String> cell, Path folder) {
        for (Yaml item : scenario.find("vms").map(Yaml::items).orElse(List.of())) {
            add(item.keys("a VM", "name"), cell, folder);
        }
    }

    private void add(Keys keys, List<String> cell, Path folder) {
        Optional<Yaml> on = keys.find("on");
        on.filter(host -> !cell.contains(host.text())).ifPresent(host -> {
            throw host.wrong("no host '" + host.text() + "'; the scenario has " + cell);
        });
        String host = on.map(Yaml::text).orElse("nobody");
        String name = keys.text("name");
        Optional<Integer> count = keys.find("idle").map(Yaml::number);
        Optional<String> inFile = keys.find("xml").map(file -> uuidIn(file, folder));
        Optional<String> given = keys.find("uuid").map(VmList::uuid);
        keys.end();
        if (inFile.isPresent() && (given.isPresent() || on.isPresent())) {
            throw keys.wrong(
                    "a VM with 'xml' takes neither 'uuid' nor 'on': the file has the UUID, and a step starts it");
        }
        Optional<String> own = inFile.or(() -> given).map(uuid -> uuid.toLowerCase(Locale.ROOT));
        if (own.isPresent() && (count.isPresent() || uuids.containsValue(own.get()))) {
            throw keys.wrong("several VMs would have the UUID " + own.get());
        }
        own.ifPresent(uuid -> uuids.put(name, uuid));
        if (count.isEmpty()) {
            hosts.put(name, host);
        }
        for (int n = 1; n <= count.orElse(0); n++) {
            hosts.put(name + n, host);
            idle.add(name + n);
        }
    }

    private static String uuid(Yaml value) {
        if (!value.text().matches(UUID)) {
            throw value.wrong("'" + value.text() + "' is no UUID");
        }
        return value.text();
    }

    private static String uuidIn(Yaml file, Path folder) {
        try {
            Matcher element = UUID_ELEMENT.matcher(TextFile.read(folder.resolve(file.text())));
            if (!element.find()) {
                throw file.wrong(file.text() + " has no <uuid>");
            }
            return element.group(1);
        } catch (IOException e) {
            throw file.wrong(file.text() + " cannot be read (" + e.getMessage() + ")");
        }
    }

    /** Where each VM runs at first, or {@code nobody}, in the order of the file. */
    Map<String, String> hosts() {
        return new LinkedHashMap<>(hosts);
    }

    Set<String> idle() {
        return Set.copyOf(idle);
    }

    /** Of the VMs that bring their own. */
    Map<String, String> uuids() {
        return Map.copyOf(uuids);
    }
}
