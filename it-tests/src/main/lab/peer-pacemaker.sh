#!/bin/bash
# Runs Pacemaker, corosync and optionally SBD in a lab host, for `qf bench peers`.
#
#   peer-pacemaker.sh format WATCHDOG-SECONDS    on one host: creates the SBD devices
#   peer-pacemaker.sh start TOKEN-MS bmc|sbd     reads the CIB from standard input
#   peer-pacemaker.sh ready                      succeeds if all hosts, links and resources are up
set -euo pipefail
# shellcheck source=peer-common.sh
. "$(dirname "$0")/peer-common.sh"
DISKS=(-d /qf/s1/sbd -d /qf/s2/sbd -d /qf/s3/sbd)

format() {
    truncate -s 4M /qf/s{1,2,3}/sbd
    # No wait after an allocation (-2): the slots are allocated one by one.
    with_devices sbd "${DISKS[@]}" -1 "$1" -2 0 -4 $((2 * $1)) create
    local host
    for host in h1 h2 h3; do with_devices sbd "${DISKS[@]}" allocate $host; done
}

# One link on each network that the agents use. Without wait_for_all, two hosts would fence a third that starts late.
corosync_conf() {
    cat <<END
totem {
  version: 2
  cluster_name: lab
  transport: knet
  token: $1
}
system {
  sched_rr: no
  move_to_root_cgroup: no
}
logging {
  to_logfile: yes
  logfile: /var/log/qf/corosync.log
  to_syslog: no
  timestamp: hires
}
quorum {
  provider: corosync_votequorum
  wait_for_all: 1
}
nodelist {
END
    local n
    for n in 1 2 3; do
        printf '  node {\n    name: h%s\n    nodeid: %s\n' $n $n
        printf '    ring0_addr: 10.77.1.%s\n    ring1_addr: 10.77.2.%s\n  }\n' $n $n
    done
    echo '}'
}

start_sbd() {
    # sbd resets its host by sysrq, which no namespace confines, and then by reboot(2), which ends only this host.
    local file
    for file in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do [ ! -e $file ] || mount --bind /dev/null $file; done
    export LD_PRELOAD=$DEVICES SBD_MOVE_TO_ROOT_CGROUP=no SBD_SYNC_RESOURCE_STARTUP=yes SBD_PACEMAKER=yes
    daemon sbd sbd "${DISKS[@]}" -R -w /run/qf-watchdog -p /run/sbd.pid watch
}

start() {
    rm -rf /var/lib/pacemaker /var/lib/corosync/*
    install -d -o hacluster -g haclient /var/lib/pacemaker/{cib,cores,pengine} /run/crm /var/log/qf/pacemaker
    install -m 600 -o hacluster -g haclient <(cat) /var/lib/pacemaker/cib/cib.xml
    corosync_conf "$1" >/etc/corosync/corosync.conf
    daemon corosync-out corosync -f
    retry corosync-cfgtool -s
    [ "$2" = bmc ] || start_sbd
    PCMK_logfile=/var/log/qf/pacemaker/pacemaker.log daemon pacemakerd pacemakerd
}

# Pacemaker's tools wait for ever while corosync delivers nothing.
ready() {
    local down='count(//node[@online="false"] | //resource[@active="false" or @pending])'
    [[ $(corosync-cfgtool -s) != *disconnected* ]]
    [ "$(timeout 5 crm_mon --output-as=xml | xmllint --xpath "count(//node[@online='true']) - $down" -)" = 3 ]
    [ "$(timeout 5 crmadmin --quiet --status "$(timeout 5 crmadmin --quiet --dc_lookup 2>&1)" 2>&1)" = S_IDLE ]
}

case $1 in
    format) format "$2" ;;
    start) start "$2" "$3" ;;
    ready) ready ;;
    *) die "unknown verb $1" ;;
esac
