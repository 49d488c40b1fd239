#!/bin/sh
# Acts on one outgoing migration, for the agent or in its place. It keeps its files in its own directory.
#
#   migration-guard.sh LIBVIRT_URI VM QF_DISCONNECT VERB [WORD]...
#
#   prepare ADDRESS      before the migration: notes where it goes, and which of qemu's connections are not its own
#   phase                prints "switching" or "handed-over" while the migration has paused the guest
#   disconnect           shuts the migration's connections down
#   kill                 kills qemu, if libvirt still waits for the destination to confirm that it runs the guest
#   limit PERCENT        keeps qemu's throttle at or below this; 99 is qemu's own limit
#   watch PERCENT S      while no agent renews the note, aborts above that throttle or after a switch-over of S seconds.
#                        After S seconds without an agent it lifts the limit. It ends with the note or the migration
uri=$1 vm=$2 program=$3 verb=$4
note=${0%/*}/$vm
root=${LIBVIRT_ROOT-}
# libvirt saves each phase in this file before it enters it. Reading it waits neither for libvirt nor for qemu.
status=$(grep -lxs "    <uuid>$vm</uuid>" "$root"/run/libvirt/qemu/*.xml)
pid=$(sed -n "s/^<domstatus .* pid='\([0-9]*\)'.*/\1/p" "$status" 2>/dev/null)

ask() { timeout 10 virsh -c "$uri" "$@"; }
now() { cut -d. -f1 /proc/uptime; }

port() { # min|max DEFAULT
    sed -n "s/^ *migration_port_$1 *= *\([0-9]*\).*/\1/p" "$root/etc/libvirt/qemu.conf" 2>/dev/null |
        grep -m1 . || echo "$2"
}

prepare() {
    set -- "$1" "$(port min 49152)" "$(port max 49215)"
    used=$("$program" list "$pid" "$@") || { rm -f "$note.peer" && return 1; }
    # A disk or a serial port that is not connected now may connect during the migration.
    named=$(grep -oE " (port|service)='[0-9]+'" "$status" | tr -cd '0-9\n')
    printf '%s\n' "$@" "$used" "$named" >"$note.peer"
}

phase() {
    saved=$(cat "$status" 2>/dev/null)
    case $saved in
    *"<domstatus state='paused' reason='migration'"*"<job "*" phase='perform3_done'"*) echo handed-over ;;
    *"<domstatus state='paused' reason='migration'"*) echo switching ;;
    esac
}

disconnect() {
    [ -n "$pid" ] || return 0
    [ -s "$note.peer" ] || { echo "nothing was noted about its connections when it began" >&2 && return 1; }
    xargs "$program" close "$pid" <"$note.peer"
}

kill_source() { [ "$(phase)" != handed-over ] || kill -KILL "$pid"; }

limit() {
    if [ "$1" != 99 ]; then touch "$note.limited"; elif [ ! -e "$note.limited" ]; then return 0; fi
    command="{\"execute\": \"migrate-set-parameters\", \"arguments\": {\"max-cpu-throttle\": $1}}"
    [ -z "$pid" ] || ask qemu-monitor-command "$vm" "$command" | grep -q '"return"' || return 1
    [ "$1" != 99 ] || rm -f "$note.limited"
}

abort() {
    # If the first abort has not helped, qemu waits for a destination that does not answer.
    [ ! -e "$note.aborted" ] || disconnect >/dev/null
    touch "$note.aborted"
    ask domjobabort "$vm" >/dev/null
}

stand_in() { # PERCENT SECONDS
    if [ "$phase" = handed-over ]; then
        [ "$lasts" -lt 5 ] || kill_source
    elif [ "$phase" = switching ]; then
        [ "$lasts" -lt "$2" ] || { touch "$note.aborted" && disconnect >/dev/null; }
    else
        job=$(ask domjobinfo --rawstats "$vm")
        # 124: libvirt did not answer in time. Operation 5 is an outgoing migration.
        if [ $? = 124 ]; then silences=$((silences + 1)); else silences=0; fi
        [ $silences != 0 ] || echo "$job" | grep -qx 'operation: 5' || exit 0
        # Under the agent's limit, a migration that has stopped converging would never reach the throttle of an abort.
        [ "$alone" -lt "$2" ] || [ $silences != 0 ] || limit 99
        throttle=$(echo "$job" | sed -n 's/^auto_converge_throttle: //p')
        [ $silences -lt 2 ] || touch "$note.aborted"
        if [ "${throttle:-0}" -gt "$1" ] || [ $silences -ge 2 ]; then abort; fi
    fi
}

watch() {
    last='' was='' since=$(now) renewed=$(now) silences=0
    while seen=$(cat "$note.json") && [ -e "$status" ]; do
        phase=$(phase)
        [ "$phase" = "$was" ] || since=$(now)
        [ "$seen" = "$last" ] || renewed=$(now)
        lasts=$(($(now) - since)) alone=$(($(now) - renewed))
        [ "$seen" != "$last" ] || stand_in "$@"
        last=$seen was=$phase
        sleep 5
    done
}

case $verb in
prepare) prepare "$5" ;;
phase) phase ;;
disconnect) disconnect ;;
kill) kill_source ;;
limit) limit "$5" ;;
watch) watch "$5" "$6" ;;
*) exit 64 ;;
esac
