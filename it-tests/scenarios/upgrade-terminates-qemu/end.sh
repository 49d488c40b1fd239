#!/usr/bin/env bash
# Inside a box: starts one VM for each way to end, ends them, or checks which of them run again.
set -euo pipefail
crashing=(web db int hup kill transient)
stopping=(quit destroyed halted)
pid() { cat "/run/libvirt/qemu/$1.pid"; }
case $1 in
start)
    number=0
    for vm in "${crashing[@]}" "${stopping[@]}"; do
        number=$((number + 1))
        more="<features><acpi/></features>
            <metadata><r:policy xmlns:r='urn:quorumfence:recovery:1' maxRestarts='9' hosts='h1'/></metadata>
            <q:commandline xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'>
            <q:arg value='-qmp'/><q:arg value='unix:/run/$vm.qmp,server=on,wait=off'/></q:commandline>"
        xml=$(bare-xml.sh "$vm" $number)
        echo "${xml/<devices>/$more<devices>}" >/run/vm.xml
        if [ "$vm" = transient ]; then
            virsh -q domid "$vm" 2>/dev/null || virsh -q create /run/vm.xml
        elif [ "$(virsh -q domstate "$vm" 2>/dev/null)" != running ]; then
            virsh -q define /run/vm.xml
            virsh -q start "$vm"
        fi
    done
    ;;
signal)
    kill -TERM "$(pid web)"
    both=("$(pid db)" "$(pid transient)")
    if [ "${2:-}" = named ]; then
        kill -TERM "${both[@]}"
    else
        # The sender is gone before qemu reads its name.
        kill -STOP "${both[@]}"
        (kill -TERM "${both[@]}")
        kill -CONT "${both[@]}"
    fi
    kill -INT "$(pid int)"
    kill -HUP "$(pid hup)"
    kill -KILL "$(pid kill)"
    sleep 1
    ;;
stop)
    # Through its own monitor, libvirt may get a reset connection in place of qemu's last event.
    python3 -c 'import socket
s = socket.socket(socket.AF_UNIX)
s.connect("/run/quit.qmp")
s.sendall(b"""{"execute": "qmp_capabilities"}{"execute": "quit"}""")
s.makefile().read()'
    virsh -q destroy destroyed
    # What a guest writes to the ACPI controller to power off.
    virsh -q qemu-monitor-command halted --hmp 'o /h 0x604 0x2000' || true # qemu may be gone before it answers.
    sleep 1
    for vm in "${crashing[@]}" "${stopping[@]}"; do
        echo "$vm: $(tail -n 2 "/var/log/libvirt/qemu/$vm.log" | cut -d' ' -f3- | tr '\n' ' ')"
    done
    ;;
check)
    test "$(virsh -q list --name | sort | xargs)" = "$(printf '%s\n' "${crashing[@]}" | sort | xargs)"
    ;;
esac
