package io.quorumfence.lab.chaos;

import static io.quorumfence.lab.chaos.Operation.Effect.DEFINE;
import static io.quorumfence.lab.chaos.Operation.Effect.KEEP;
import static io.quorumfence.lab.chaos.Operation.Effect.OPEN_IMAGE;
import static io.quorumfence.lab.chaos.Operation.Effect.REVERT;
import static io.quorumfence.lab.chaos.Operation.Effect.START;
import static io.quorumfence.lab.chaos.Operation.Effect.STOP;
import static io.quorumfence.lab.chaos.Operation.Effect.UNDEFINE;

import io.quorumfence.lab.chaos.Operation.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Draws one command among those that libvirt is likely to accept now, whether or not it is wise. */
final class OperationDraw {
    private static final int RUNNING_MAX = 5;
    /** Most faults need several commands on one VM, so the previous command's VM is this much more likely. */
    private static final int FOCUS = 6;

    private final RoundNames names;
    private final int number;
    private final Map<String, String> addresses;
    private final Inventory now;
    private final Dice dice;
    private final String newImage;
    private final Map<Operation, Integer> weights = new LinkedHashMap<>();

    /**
     * @param number the command's place in its round
     * @param addresses of the powered hosts
     */
    OperationDraw(RoundNames names, int number, Map<String, String> addresses, Inventory now) {
        this.names = names;
        this.number = number;
        this.addresses = new TreeMap<>(addresses);
        this.now = now;
        this.dice = new Dice(names.seed() * 1000 + number);
        this.newImage = path(number + ".qcow2");
    }

    /**
     * @param focus the UUID of the previous command's VM
     * @param current the definitions that their owners work with
     */
    Operation any(String focus, List<Domain> current) {
        if (now.listed().stream().map(Domain::uuid).distinct().count() < 2) {
            return newVm();
        }
        now.running().forEach(vm -> {
            offerLifecycle(vm);
            offerBlockJobs(vm);
            offerDevices(vm);
            offerBackups(vm);
        });
        now.shutOff().forEach(this::offerForShutOff);
        now.listed().forEach(this::offerForListed);
        now.snapshots().forEach(this::offerForSnapshot);
        now.exported().forEach(this::offerForExport);
        current.forEach(this::offerEdits);
        now.listed().forEach(this::offerCellCommands);
        if (now.qemus().size() < RUNNING_MAX) {
            weights.put(newVm(), 6);
            now.running().forEach(vm -> weights.put(rivalOf(vm), 6));
            now.shutOff().forEach(vm -> weights.put(rivalOf(vm), 2));
        }
        List<Operation> lots = new ArrayList<>();
        weights.forEach((operation, weight) -> lots.addAll(
                Collections.nCopies(operation.vm().uuid().equals(focus) ? FOCUS * weight : weight, operation)));
        return dice.pick(lots);
    }

    private Operation newVm() {
        String image = dice.oneIn(2) ? createImage() : createOverlay(path("template.qcow2"));
        return provision("new-vm", newDomain(anyHost(), names.vm(number), newImage), image + "; ");
    }

    /** A VM with a new UUID on the disk of this one, or on an overlay of it. */
    Operation rivalOf(Domain vm) {
        String host = otherHost(vm);
        if (dice.oneIn(3)) {
            return provision(
                    "linked-clone", newDomain(host, names.vm(number), newImage), createOverlay(vm.systemDisk()) + "; ");
        }
        boolean keepsName =
                addresses.containsKey(vm.host()) && now.stored(vm.uuid(), host).isEmpty() && dice.oneIn(2);
        return provision("re-create", newDomain(host, keepsName ? vm.name() : names.vm(number), vm.systemDisk()), "");
    }

    private Operation provision(String kind, Domain vm, String preparation) {
        String xml = "<(small-vm.sh " + vm.name() + " " + vm.uuid() + " " + vm.systemDisk() + ")";
        String script = switch (dice.between(1, 6)) {
            case 1 ->
                "virt-install -q --import --name " + vm.name() + " --uuid " + vm.uuid() + " --disk " + vm.systemDisk()
                        + ",format=qcow2,bus=virtio,cache=none --check all=off --memory 16"
                        + " --virt-type qemu --machine pc --network none --graphics none"
                        + " --osinfo generic --controller scsi,model=virtio-scsi --noautoconsole";
            case 2 -> "virsh create " + xml;
            default -> "virsh define " + xml + "; virsh start " + vm.name();
        };
        return new Operation(kind, START, vm.host(), vm, preparation + script);
    }

    private void offerLifecycle(Domain vm) {
        String address = addresses.get(otherHost(vm));
        offer(
                12,
                "migrate",
                DEFINE,
                vm,
                "virsh migrate VM --unsafe" + dice.pick(" --live", " --live", "") + maybe(" --p2p")
                        + dice.pick("", "", " --persistent", " --persistent --undefinesource")
                        + dice.pick("", "", "", " --suspend", " --auto-converge", " --change-protection")
                        + " qemu+tcp://" + address + "/system tcp://" + address);
        offer(
                1,
                "migrate-tunnelled",
                DEFINE,
                vm,
                "virsh migrate VM --unsafe --live --p2p --tunnelled" + destination(vm));
        offer(4, "destroy", STOP, vm, "virsh destroy VM" + maybe(" --graceful"));
        offer(2, "managedsave", STOP, vm, "virsh managedsave VM");
        String saved = path("saved" + number);
        offer(2, "save", STOP, vm, "virsh dumpxml VM >" + saved + ".xml; virsh save VM " + saved);
        offer(2, "pause", KEEP, vm, dice.pick("virsh suspend VM", "virsh resume VM", "virsh reset VM"));
    }

    private void offerBlockJobs(Domain vm) {
        String others = " $(virsh domblklist VM | awk '/^ *sd/ {print \"--diskspec \" $1 \",snapshot=no\"}')";
        String snapshot =
                "virsh snapshot-create-as VM snap" + number + " --disk-only --diskspec vda,file=" + newImage + others;
        String commit = "virsh blockcommit VM vda --active --shallow --pivot";
        offer(5, "external-snapshot", KEEP, vm, snapshot + dice.pick(" --no-metadata", " --no-metadata", ""));
        offer(3, "snapshot-backup", KEEP, vm, snapshot + " --no-metadata; sleep 1; " + commit + "; rm " + newImage);
        offer(
                3,
                "blockcopy",
                KEEP,
                vm,
                "virsh blockcopy VM vda " + newImage + " --transient-job --pivot" + maybe(" --shallow"));
        offer(1, "blockresize", KEEP, vm, "virsh blockresize VM vda " + (4 + number) + "M");
        if (now.qemus().stream()
                .anyMatch(qemu -> qemu.domain().equals(vm) && !qemu.opens().equals(qemu.writes()))) {
            offer(3, "blockcommit", OPEN_IMAGE, vm, commit + "; rm " + vm.systemDisk());
            offer(1, "blockpull", KEEP, vm, "virsh blockpull VM vda --wait");
        }
    }

    private void offerDevices(Domain vm) {
        String scope = now.stored(vm.uuid(), vm.host()).isPresent()
                ? dice.pick(" --live", " --persistent", " --config")
                : " --live";
        String options = " sda --subdriver qcow2 --cache none";
        if (vm.disks().containsKey("sda")) {
            offer(4, "detach-disk", KEEP, vm, "virsh detach-disk VM sda" + scope);
        } else {
            offer(2, "attach-disk", KEEP, vm, createImage() + "; virsh attach-disk VM " + newImage + options + scope);
            Domain other = dice.pick(now.listed());
            if (!other.uuid().equals(vm.uuid())) {
                offer(
                        2,
                        "attach-used-disk",
                        OPEN_IMAGE,
                        vm,
                        "virsh attach-disk VM " + other.systemDisk() + options + scope);
            }
        }
        offer(
                1,
                "attach-shareable",
                KEEP,
                vm,
                "virsh attach-disk VM " + path("shared.raw") + " sdb --cache none --mode shareable" + scope);
    }

    private void offerBackups(Domain vm) {
        offer(
                1,
                "backup-begin",
                KEEP,
                vm,
                "virsh backup-begin VM <(echo \"<domainbackup mode='pull'><server transport='unix' socket='/run/"
                        + names.vm(number) + ".sock'/></domainbackup>\")");
        offer(2, "domjobabort", KEEP, vm, "virsh domjobabort VM");
        offer(1, "checkpoint", KEEP, vm, "virsh checkpoint-create-as VM check" + number + " --diskspec vda");
        offer(
                2,
                "virtnbdbackup",
                KEEP,
                vm,
                "virtnbdbackup -n -d VM -i vda -l "
                        + dice.pick("auto -o " + path(vm.uuid()), "copy -o " + path("copy" + number)));
    }

    private void offerForShutOff(Domain vm) {
        offer(14, "start", START, vm, "virsh start VM" + dice.pick("", "", " --paused", " --force-boot"));
        offer(2, "domrename", DEFINE, vm, "virsh domrename VM " + names.vm(number));
        if (vm.disks().size() == 1) {
            offer(
                    1,
                    "virt-clone",
                    DEFINE,
                    newDomain(vm.host(), names.vm(number), newImage),
                    "virt-clone -q --check all=off -o " + vm.name() + " -n VM -u " + names.uuid(number) + " -f "
                            + dice.pick(newImage, vm.systemDisk() + " --preserve-data"));
        }
    }

    private void offerForListed(Domain vm) {
        offer(
                5,
                "migrate-offline",
                DEFINE,
                vm,
                "virsh migrate VM --offline --persistent" + maybe(" --p2p") + dice.pick("", "", "", " --undefinesource")
                        + destination(vm));
        offer(
                1,
                "dumpxml",
                KEEP,
                vm,
                "virsh dumpxml VM" + dice.pick("", " --inactive", " --migratable") + " >" + path(number + ".xml"));
        offer(1, "internal-snapshot", KEEP, vm, "virsh snapshot-create-as VM snap" + number);
        offer(
                1,
                "undefine",
                UNDEFINE,
                vm,
                "virsh undefine VM --managed-save --snapshots-metadata --checkpoints-metadata");
    }

    private void offerForSnapshot(Domain vm) {
        offer(
                4,
                "snapshot-revert",
                REVERT,
                vm,
                "virsh snapshot-revert VM " + vm.file() + " --force" + maybe(" --running"));
        offer(4, "snapshot-delete", KEEP, vm, "virsh snapshot-delete VM " + vm.file() + " --metadata");
    }

    private void offerForExport(Domain vm) {
        String file = path(vm.file());
        weights.put(new Operation("define", DEFINE, anyHost(), vm, "virsh define " + file + ".xml"), 2);
        weights.put(new Operation("create", START, anyHost(), vm, "virsh create " + file + ".xml"), 2);
        if (vm.file().startsWith("saved")) {
            weights.put(new Operation("restore", START, anyHost(), vm, "virsh restore " + file), 5);
        }
    }

    private void offerCellCommands(Domain vm) {
        String uuid = vm.uuid();
        if (now.running(uuid).isEmpty()) {
            String from = now.stored(uuid).size() > 1 ? maybe(" --from " + vm.host()) : "";
            String host = maybe(anyHost());
            String other = otherHost(vm);
            weights.put(
                    new Operation("qf-start", START, host, vm, ("qf vm start " + uuid + from + " " + host).strip()),
                    10);
            weights.put(
                    new Operation("qf-migrate", DEFINE, other, vm, "qf vm migrate " + uuid + from + " " + other), 6);
        } else if (now.running().contains(vm)) {
            String other = otherHost(vm);
            weights.put(
                    new Operation(
                            CellCommands.LIVE_MIGRATION, DEFINE, other, vm, "qf vm migrate " + uuid + " " + other),
                    4);
            weights.put(new Operation("qf-stop", STOP, "", vm, "qf vm stop " + uuid), 5);
            weights.put(new Operation("qf-shutdown", STOP, "", vm, "qf vm shutdown " + uuid + " --deadline 1s"), 1);
        }
    }

    private void offerEdits(Domain vm) {
        offer(4, "autostart", DEFINE, vm, "virsh autostart VM" + (vm.autostart() ? " --disable" : ""));
        offer(4, "edit", DEFINE, vm, "virsh desc VM --config edit" + number);
    }

    private void offer(int weight, String kind, Effect effect, Domain vm, String script) {
        if (vm.isInBackup()
                && Stream.of("migrate", "snapshot", "save", "backup").anyMatch(kind::contains)) {
            return; // libvirt would wait 30 s for the backup's end, and then fail.
        }
        weights.put(new Operation(kind, effect, vm.host(), vm, script.replace(" VM", " " + vm.name())), weight);
    }

    private Domain newDomain(String host, String name, String image) {
        return new Domain(host, name, names.uuid(number), name, Map.of("vda", image), "", false, false);
    }

    private String createImage() {
        return "qemu-img create -q -f qcow2 " + newImage + " 4M";
    }

    private String createOverlay(String base) {
        return "qemu-img create -q -f qcow2 -F qcow2 -u -b " + base + " " + newImage + " 4M";
    }

    private String path(String file) {
        return names.directory() + "/" + file;
    }

    private String maybe(String flag) {
        return dice.pick(flag, "");
    }

    private String destination(Domain vm) {
        return " qemu+tcp://" + addresses.get(otherHost(vm)) + "/system";
    }

    private String anyHost() {
        return dice.pick(List.copyOf(addresses.keySet()));
    }

    private String otherHost(Domain vm) {
        return dice.pick(addresses.keySet().stream()
                .filter(host -> !host.equals(vm.host()))
                .toList());
    }
}
