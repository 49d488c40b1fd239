package io.quorumfence.lab.chaos;

import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the hosts' files and process tables from outside. It never asks Quorumfence. */
final class InventoryReader {
    private final Lab lab;
    private final RoundNames names;

    /** The host and UUID of each VM that has run without a definition, until libvirt has one there. */
    private final Set<List<String>> transients = new HashSet<>();

    InventoryReader(Lab lab, RoundNames names) {
        this.lab = lab;
        this.names = names;
    }

    Inventory read() {
        List<Qemu> qemus = new ArrayList<>();
        List<Domain> stored = new ArrayList<>();
        List<Domain> snapshots = new ArrayList<>();
        for (Box box : lab.boxes()) {
            box.pid().ifPresent(pid -> {
                Path root = Path.of("/proc/" + pid + "/root");
                qemus.addAll(qemus(box, domains(box.name(), root.resolve("run/libvirt/qemu"))));
                stored.addAll(domains(box.name(), root.resolve("etc/libvirt/qemu")));
                list(root.resolve("var/lib/libvirt/qemu/snapshot"))
                        .forEach(folder -> snapshots.addAll(domains(box.name(), folder)));
            });
        }
        stored.removeIf(this::isStrayFile);
        qemus.forEach(qemu -> transients.add(place(qemu.domain())));
        stored.forEach(vm -> transients.remove(place(vm)));
        return new Inventory(
                qemus,
                stored,
                snapshots,
                domains("", lab.dir().resolve("storage/vm").resolve(names.prefix())));
    }

    /** When a block job or backup ends, libvirt writes the file of a VM that was undefined while it ran. */
    private boolean isStrayFile(Domain file) {
        if (!transients.contains(place(file))) {
            return false;
        }
        Command.Output defined =
                lab.virsh(file.host(), file.name(), List.of("list", "--all", "--persistent", "--uuid"));
        return defined.code() == 0 && !defined.out().contains(file.uuid());
    }

    private static List<String> place(Domain vm) {
        return List.of(vm.host(), vm.uuid());
    }

    /** The process that a start of this definition would create. */
    Qemu ifStarted(Domain vm, String host) {
        return new Qemu(vm, Set.copyOf(chains(vm, host)), vm.images());
    }

    /** Whether one of the VM's disks is, or lies below, another of its own. qemu then cannot lock it. */
    boolean opensADiskTwice(Domain vm) {
        List<String> all = chains(vm, vm.host());
        return vm.images().stream().anyMatch(image -> Collections.frequency(all, image) > 1);
    }

    /** The image and the backing files of each disk. */
    private List<String> chains(Domain vm, String host) {
        List<String> opens = new ArrayList<>(vm.disks().values());
        for (String image : vm.disks().values()) {
            lab.box(host)
                    .inside("qemu-img", "info", "--force-share", "--backing-chain", image)
                    .run()
                    .out()
                    .lines()
                    .filter(line -> line.startsWith("image: "))
                    .skip(1)
                    .forEach(line -> opens.add(line.substring("image: ".length())));
        }
        return opens;
    }

    /** How often the VM's qemu has crashed on its host, by libvirt's log. */
    static long crashes(Lab lab, Domain vm) {
        return text(lab.box(vm.host()).logs().resolve("libvirt/qemu/" + vm.name() + ".log"))
                .lines()
                .filter(line -> line.endsWith("reason=crashed"))
                .count();
    }

    private List<Domain> domains(String host, Path folder) {
        List<Domain> domains = new ArrayList<>();
        for (Path file : list(folder)) {
            String name = file.getFileName().toString();
            if (name.endsWith(".xml")) {
                boolean autostart =
                        Files.isSymbolicLink(folder.resolve("autostart").resolve(name));
                Domain.parse(host, name.replace(".xml", ""), text(file), autostart)
                        .filter(vm -> vm.name().startsWith(names.prefix() + "-"))
                        .ifPresent(domains::add);
            }
        }
        return domains;
    }

    private List<Qemu> qemus(Box box, List<Domain> active) {
        List<Qemu> qemus = new ArrayList<>();
        Map<Path, String> commandLines = box.processes().stream()
                .distinct()
                .map(pid -> Path.of("/proc/" + pid))
                .collect(Collectors.toMap(process -> process, process -> text(process.resolve("cmdline"))));
        for (Domain vm : active) {
            commandLines.forEach((process, line) -> {
                if (line.contains("\0-uuid\0" + vm.uuid())) {
                    qemus.add(qemu(vm, process));
                }
            });
        }
        return qemus;
    }

    private Qemu qemu(Domain vm, Path process) {
        Set<String> opens = new HashSet<>();
        Set<String> writes = new HashSet<>();
        for (Path descriptor : list(process.resolve("fd"))) {
            try {
                String image = Files.readSymbolicLink(descriptor).toString();
                if (image.startsWith(names.directory() + "/") && image.endsWith(".qcow2")) {
                    opens.add(image);
                    // The link's own mode is the mode in which the file is open.
                    if (Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE)) {
                        writes.add(image);
                    }
                }
            } catch (IOException e) {
                // qemu has just closed it.
            }
        }
        return new Qemu(vm, opens, writes);
    }

    private static List<Path> list(Path folder) {
        File[] files = folder.toFile().listFiles();
        return files == null
                ? List.of()
                : Stream.of(files).map(File::toPath).sorted().toList();
    }

    /** Empty if the file or process has just gone. */
    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
