# shellcheck shell=sh
# What qf cell reboot does on a host. It sends these functions with each call, so the host's release does not matter.
# The file "stage" holds the round's name, the stage, and the boot in which it was written.
PATH=$PATH:/usr/sbin:/sbin
dir=/var/lib/quorumfence/reboot
unit=quorumfence-reboot-command
boot=$(cat /proc/sys/kernel/random/boot_id)

fail() {
    echo "$*"
    exit 1
}

store() { # FILE TEXT
    install -d -m 700 $dir
    printf '%s\n' "$2" >"$dir/$1.$$"
    sync "$dir/$1.$$"
    mv "$dir/$1.$$" "$dir/$1"
    sync $dir
}

mark() { store stage "$1 $2 $boot"; } # ROUND STAGE

stage() { # ROUND
    # The unit first: it stores the next stage before it ends.
    if systemctl is-active --quiet $unit; then echo RUNNING && return; fi
    round='' stage='' written=''
    [ ! -e $dir/stage ] || read -r round stage written <$dir/stage
    [ "$round" = "$1" ] || stage=DUE
    case $stage/$(systemctl is-system-running || true) in
    DONE/*) echo DONE ;;
    */stopping) echo SHUTTING_DOWN ;;
    SHUTTING_DOWN/*) if [ "$written" = "$boot" ]; then echo PREPARED; else echo BOOTED; fi ;;
    *) echo "$stage" ;;
    esac
}

stored() { [ ! -e "$dir/$1" ] || tail -n 15 "$dir/$1"; } # FILE

# The last check is the host's own: it is the boot that the cell has seen, and libvirt has no VM but these.
require_empty() { # BOOT UUIDS
    [ "$1" = "$boot" ] || fail "the login leads to $(uname -n), which is another machine or has just booted"
    vms=$(virsh -q -c qemu:///system list --uuid)
    for vm in $vms; do
        case $2 in *"$vm"*) ;; *) fail "VM $(virsh -q -c qemu:///system domname "$vm") still runs there" ;; esac
    done
}

# As a unit, so that a lost connection does not cut an upgrade short.
run_command() { # ROUND BOOT UUIDS COMMAND FUNCTIONS
    case $(stage "$1") in DUE | FAILED) ;; *) return 0 ;; esac
    require_empty "$2" "$3"
    store command "$4"
    store run "$5
        mark '$1' FAILED
        bash $dir/command >$dir/output 2>&1 || { echo \"exit code \$?\" >>$dir/output && exit; }
        sync -f /
        mark '$1' PREPARED"
    systemd-run --quiet --collect --unit $unit --property User=root --property 'WorkingDirectory=~' \
        --setenv DEBIAN_FRONTEND=noninteractive --setenv NEEDRESTART_SUSPEND=1 sh -e $dir/run
}

restart_host() { # ROUND BOOT UUIDS
    case $(stage "$1") in DUE | FAILED | PREPARED) ;; *) return 0 ;; esac
    require_empty "$2" "$3"
    mark "$1" SHUTTING_DOWN
    systemctl --no-block reboot
}

finish_at_boot() { # SCRIPT
    store finish "$1"
    systemctl --quiet enable quorumfence-reboot.service
}
