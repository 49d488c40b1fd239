package io.quorumfence.agent.host;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.libvirt.LibvirtException;
import org.libvirt.jna.CString;
import org.w3c.dom.Element;

/** A connection that asks libvirt for CPU features. Calls block. An empty set means that libvirt cannot tell. */
public final class LibvirtCpus extends LibvirtClient {
    private static final int EXPAND_FEATURES = 1;

    public LibvirtCpus(String uri) throws LibvirtException {
        super(uri);
    }

    /**
     * The features that this host can give to a guest, as qemu and the kernel report them.
     *
     * @param type kvm or qemu
     * @param emulator empty for the default one
     */
    public Set<String> ofHost(String type, String arch, String machine, String emulator)
            throws LibvirtException, IOException {
        Pointer answer = LibvirtRuntime.get()
                .calls
                .virConnectGetDomainCapabilities(vcp, emulator.isEmpty() ? null : emulator, arch, machine, type, 0);
        if (answer == null) {
            return none();
        }
        String capabilities = answer.getString(0, "UTF-8");
        Native.free(Pointer.nativeValue(answer));
        Optional<Element> cpu = LibvirtXml.all(LibvirtXml.parse(capabilities), "cpu", "mode")
                .filter(mode -> mode.getAttribute("name").equals("host-model")
                        && mode.getAttribute("supported").equals("yes"))
                .findFirst();
        Set<String> features = new HashSet<>();
        if (cpu.isPresent()) {
            features.addAll(ofModel(arch, LibvirtXml.text(cpu.get(), "model")));
        }
        if (!features.isEmpty()) {
            features.addAll(listed(cpu.orElseThrow(), "require"));
            features.removeAll(listed(cpu.orElseThrow(), "disable"));
        }
        return features;
    }

    /** The features of a named CPU model. */
    public Set<String> ofModel(String arch, String model) throws LibvirtException, IOException {
        String[] cpus = {"<cpu><arch>" + arch + "</arch><model>" + model + "</model></cpu>"};
        CString answer = org.libvirt.jna.Libvirt.INSTANCE.virConnectBaselineCPU(vcp, cpus, 1, EXPAND_FEATURES);
        return answer == null ? none() : listed(LibvirtXml.parse(answer.toString()), "require");
    }

    /** The features to which a CPU's XML gives one of these policies, in alphabetical order. */
    public static Set<String> listed(Element cpu, String... policies) {
        return LibvirtXml.all(cpu, "feature")
                .filter(feature -> List.of(policies).contains(feature.getAttribute("policy")))
                .map(feature -> feature.getAttribute("name"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Throws if the connection was the cause of a failed call. */
    private Set<String> none() throws LibvirtException {
        getLibVersion();
        return Set.of();
    }
}
