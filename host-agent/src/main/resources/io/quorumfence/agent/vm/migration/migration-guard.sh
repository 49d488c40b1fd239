#!/bin/sh
# Acts on one outgoing migration, for the agent or in its place. It keeps its files in its own directory.
#
#   migration-guard.sh LIBVIRT_URI VM QF_DISCONNECT VERB [WORD]...
#
#   prepare ADDRESS      before the migration: notes where it goes, and which of qemu's connections are not its own
#   disconnect           shuts the migration's connections down
#   limit PERCENT        keeps qemu's throttle at or below this; 99 is qemu's own limit
#   watch PERCENT S      while no agent renews the note, aborts above that throttle or after a switch-over of S seconds.
#                        After S seconds without an agent it lifts the limit. It ends with the note or the migration
#
# These verbs take the words TOKEN DOMAIN_ID WAS_RUNNING DESTINATION_URI. The guest arrives paused, with the token.
#
#   release              lets the destination's copy go on
#   discard              ends the destination's copy
#   resume               resumes the guest here, if the migration has ended and left it paused
#   follow               waits for the outcome, and then releases or resumes as the agent does, which may have stopped
uri=$1 vm=$2 program=$3 verb=$4
token=${5-} id=${6-} was_running=${7-} destination=${8-}
note=${0%/*}/$vm
root=${LIBVIRT_ROOT-}
# libvirt saves each phase in this file before it enters it. Reading it waits neither for libvirt nor for qemu.
status=$(grep -lxs "    <uuid>$vm</uuid>" "$root"/run/libvirt/qemu/*.xml)
pid=$(sed -n "s/^<domstatus .* pid='\([0-9]*\)'.*/\1/p" "$status" 2>/dev/null)

ask() { timeout 10 virsh -c "$uri" "$@"; }
there() {
    timeout 10 virsh -c "$destination" "$@" && return
    [ $? != 124 ] || echo "its libvirt did not answer within 10 s" >&2
    return 1
}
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

is_switching() { grep -qs "^<domstatus state='paused' reason='migration'" "$status"; }

disconnect() {
    [ -n "$pid" ] || return 0
    [ -s "$note.peer" ] || { echo "nothing was noted about its connections when it began" >&2 && return 1; }
    xargs "$program" close "$pid" <"$note.peer"
}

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
    if [ "$phase" = switching ]; then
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
        if is_switching; then phase=switching; else phase=copying; fi
        [ "$phase" = "$was" ] || since=$(now)
        [ "$seen" = "$last" ] || renewed=$(now)
        lasts=$(($(now) - since)) alone=$(($(now) - renewed))
        [ "$seen" != "$last" ] || stand_in "$@"
        last=$seen was=$phase
        sleep 5
    done
}

# Sets $copy as SourceCopy does. A host that saves the phase confirm3 never resumes its copy.
read_source() {
    case $(cat "$status" 2>/dev/null) in
    '')
        name=${status##*/}
        tail -n 50 "$root/var/log/libvirt/qemu/${name%.xml}.log" 2>/dev/null |
            grep -E '^[-0-9]+ [0-9:.+]+: (starting up|shutting down)' | tail -n 1 | grep -q 'reason=migrated$' &&
            copy=confirmed || copy=gone
        ;;
    *"async='migration out' phase='confirm3'"*"<domain "*" id='$id'"*) copy=confirmed ;;
    *"async='migration out'"*"<domain "*" id='$id'"*) copy=migrating ;;
    *"<domstatus state='paused' reason='migration'"*"<domain "*" id='$id'"*) copy=held ;;
    *"<domstatus state='paused' reason='api error'"*"<domain "*" id='$id'"*) copy=held ;;
    *"<domain "*" id='$id'"*) copy=idle ;;
    *) copy=gone ;;
    esac
}

# Sets $mark, which is empty if the destination has no copy from this migration.
read_mark() {
    mark=$(there list --uuid) || return 1
    case $mark in *"$vm"*) mark=$(there dumpxml "$vm") || return 1 ;; esac
    mark=$(echo "$mark" | grep "<qfh:handover .*token=\"$token\"") || mark=''
}

release() {
    read_mark || return 1
    [ -n "$mark" ] || return 0
    case $mark in
    *'resumes="true"'*)
        there resume "$vm" >/dev/null || there list --uuid --state-running | grep -q "$vm" || return 1
        ;;
    esac
    there metadata "$vm" --uri urn:quorumfence:handover:1 --live --remove >/dev/null
}

# Prints the owner and path of each image that libvirt gives back to root when a qemu ends outside a migration.
labelled_images() {
    grep -qs '^ *dynamic_ownership *= *0' "$root/etc/libvirt/qemu.conf" ||
        sed -n "s/^ *<source file='\([^']*\)'.*/\1/p" "$status" 2>/dev/null |
        xargs -r -d '\n' timeout 5 stat -L -c '%u:%g %n' 2>/dev/null | grep -v '^0:'
}

discard() {
    read_mark || return 1
    [ -n "$mark" ] || return 0
    state=$(there domstate --reason "$vm") || return 1
    case $state in paused*) ;; *) return 0 ;; esac
    # NFS refuses this host's writes until the images have their owners again, so the guest must wait meanwhile.
    images=$(labelled_images) suspended=''
    if [ -n "$images" ] && grep -qs "^<domstatus state='running'" "$status"; then
        suspended=yes
        ask suspend "$vm" >/dev/null
    fi
    there destroy "$vm" >/dev/null
    result=$?
    echo "$images" | while read -r owner image; do
        [ -z "$image" ] || timeout 5 chown "$owner" "$image" 2>/dev/null
    done
    [ -z "$suspended" ] || timeout 60 virsh -c "$uri" resume "$vm" >/dev/null
    return $result
}

resume() {
    read_source
    [ "$copy" != held ] || [ "$was_running" != true ] || ask resume "$vm" >/dev/null
}

follow() {
    # Only a job that has reached the switch-over leaves a copy. After any other the agent may call libvirt again.
    has_switched='' idle=0
    while [ -e "$note.$token.handover" ]; do
        read_source
        if [ "$copy" = confirmed ]; then
            until release || [ ! -e "$note.$token.handover" ]; do sleep 2; done
            return
        elif [ "$copy" = migrating ]; then
            ! is_switching || has_switched=yes
        elif [ "$copy$has_switched" = idle ] && [ $idle -lt 1500 ]; then
            idle=$((idle + 1))
        else
            touch "$note.$token.failed"
            until sleep 5 && resume || [ ! -e "$note.$token.handover" ]; do :; done
            [ -e "$note.$token.handover" ] || rm -f "$note.$token.failed"
            return
        fi
        sleep 0.2
    done
}

case $verb in
release | discard | resume | follow) $verb ;;
prepare) prepare "$5" ;;
disconnect) disconnect ;;
limit) limit "$5" ;;
watch) watch "$5" "$6" ;;
*) exit 64 ;;
esac
