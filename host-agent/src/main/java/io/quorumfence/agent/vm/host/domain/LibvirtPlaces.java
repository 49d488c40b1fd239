package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.Hypervisor.Place;
import io.quorumfence.agent.vm.host.xml.CpuFeatures;
import io.quorumfence.agent.vm.host.xml.DeviceXml;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.libvirt.LibvirtException;
import org.libvirt.Secret;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;

/**
 * Asks libvirt for the pools, volumes, CPU models, network filters and secrets that VMs need, so that recovery knows
 * whether this host can run them. One object serves one question.
 */
final class LibvirtPlaces {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtPlaces.class);
    private static final long RESCAN_NS = TimeUnit.MINUTES.toNanos(1);
    private static final Place HERE = new Place("", List.of());
    /** Pools whose volumes lie in the target directory under their own names, also before a refresh. */
    private static final Set<String> BY_NAME = Set.of("dir", "fs", "netfs", "logical", "vstorage");

    private final LibvirtClient connection;
    private final boolean refreshes;
    private final Map<String, Long> rescannedNs;
    private final Map<String, Element> pools = new HashMap<>();
    private @Nullable List<String> secrets;

    private LibvirtPlaces(LibvirtClient connection, boolean refreshes, Map<String, Long> rescannedNs) {
        this.rescannedNs = rescannedNs;
        this.connection = connection;
        this.refreshes = refreshes;
    }

    /** @param rescannedNs when each pool of devices was last refreshed without being asked to */
    static Map<String, Place> locate(
            LibvirtClient connection, Set<String> needs, boolean refresh, Map<String, Long> rescannedNs) {
        LibvirtPlaces places = new LibvirtPlaces(connection, refresh, rescannedNs);
        Map<String, Place> found = new HashMap<>();
        needs.forEach(need -> places.answer(need).ifPresent(place -> found.put(need, place)));
        return found;
    }

    private Optional<Place> answer(String need) {
        try {
            return find(need);
        } catch (LibvirtException | IOException e) {
            LOG.debug("libvirt did not find {}: {}", need, e.getMessage());
            return Libvirt.isAbsence(e) ? Optional.empty() : Optional.of(Place.UNKNOWN);
        }
    }

    private Optional<Place> find(String need) throws LibvirtException, IOException {
        if (need.startsWith(DiskXml.VOLUME)) {
            String[] names = need.substring(DiskXml.VOLUME.length()).split("/", 2);
            return Optional.of(volume(names[0], names[1]));
        }
        if (need.startsWith(GuestCpu.NEED)) {
            return Optional.of(CpuFeatures.of(need, connection).asPlace());
        }
        boolean isHere;
        if (need.startsWith(Part.CPU)) {
            String[] words = need.substring(Part.CPU.length()).split("\t", -1);
            isHere = words.length == 5 && connection.canRun(words[0], words[1], words[2], words[3], words[4]);
        } else if (need.startsWith(DiskXml.POOL)) {
            // A list of the pools would wait for each one that hangs.
            isHere = connection.withPool(need.substring(DiskXml.POOL.length()), pool -> pool.isActive() == 1);
        } else if (need.startsWith(DeviceXml.FILTER)) {
            isHere = List.of(connection.listNetworkFilters()).contains(need.substring(DeviceXml.FILTER.length()));
        } else {
            isHere = need.startsWith(DeviceXml.SECRET_USAGE)
                    && hasSecretFor(need.substring(DeviceXml.SECRET_USAGE.length()));
        }
        return isHere ? Optional.of(HERE) : Optional.empty();
    }

    private boolean hasSecretFor(String usage) throws LibvirtException, IOException {
        if (secrets == null) {
            secrets = connection.secretsWithValue();
        }
        for (String uuid : secrets) {
            if (usage.equals(
                    Libvirt.using(connection.secretLookupByUUIDString(uuid), Secret::free, Secret::getUsageID))) {
                return true;
            }
        }
        return false;
    }

    private Place volume(String poolName, String name) throws LibvirtException, IOException {
        Element xml = poolXml(poolName);
        String type = xml.getAttribute("type");
        Element source = Xml.first(xml, "source").orElse(xml);
        if (refreshes) {
            listedPath(poolName, name);
        }
        if (BY_NAME.contains(type)) {
            return new Place(Xml.text(xml, "target", "path") + "/" + name, List.of());
        }
        if (Set.of("rbd", "gluster", "iscsi-direct").contains(type)) {
            String within = Xml.text(source, "name") + Xml.attribute(source, "device", "path");
            return new Place("", DiskXml.networkIds(type, source, within + "/" + name));
        }
        return new Place(listedPath(poolName, name), List.of());
    }

    private Element poolXml(String name) throws LibvirtException, IOException {
        Element xml = pools.get(name);
        if (xml == null) {
            xml = Xml.parse(connection.withPool(name, pool -> pool.getXMLDesc(0)));
            pools.put(name, xml);
        }
        return xml;
    }

    /** Only a refresh shows a new LUN, and no start is tried before it shows. */
    private boolean isRescanDue(String pool) {
        long nowNs = System.nanoTime();
        rescannedNs.values().removeIf(atNs -> nowNs - atNs > RESCAN_NS);
        return rescannedNs.putIfAbsent(pool, nowNs) == null;
    }

    /** libvirt starts a VM only from a volume in its own list, which lacks those that other hosts have made. */
    private String listedPath(String poolName, String name) throws LibvirtException, IOException {
        return connection.withPool(poolName, pool -> {
            if (!List.of(pool.listVolumes()).contains(name) && (refreshes || isRescanDue(poolName))) {
                pool.refresh(0);
            }
            return connection.volumePath(poolName, name);
        });
    }
}
