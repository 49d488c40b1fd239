# shellcheck shell=sh
# What qf cell shutdown does on a host whose agent is down. It sends these functions with each call.
PATH=$PATH:/usr/sbin:/sbin
dir=/run/quorumfence-shutdown
unit=quorumfence-shutdown
agent=quorumfence-agent.service

seconds() { cut -d. -f1 /proc/uptime; }

require_boot() { # BOOT
    [ "$1" != "$(cat /proc/sys/kernel/random/boot_id)" ] || return 0
    echo "the login leads to $(uname -n), which is another machine or has just booted"
    exit 1
}

start_agent() { systemctl start --no-block $agent || true; }

# The unit goes on without the command. Each guest is a line with its UUID and the seconds until it is asked.
stop_guests() { # SECONDS GUESTS FUNCTIONS
    install -d -m 700 $dir
    now=$(seconds)
    echo $((now + $1)) >$dir/new && mv $dir/new $dir/deadline
    ! systemctl is-active --quiet $unit || return 0
    rm -f $dir/last
    echo "$2" | awk -v now="$now" 'NF { print $1, now + $2 }' >$dir/guests
    printf '%s\nrun\n' "$3" >$dir/run
    # An agent that came back would take these guests for stopped by their owner, and they would stay off.
    systemctl mask --quiet --runtime --now $agent
    # The stand-in takes a process with the argument --uuid for a VM. Without one, it would have this host fenced as
    # soon as its last guest has ended.
    systemd-run --quiet --collect --unit $unit sh $dir/run --uuid
}

power_off() { : >$dir/last; }

cancel() {
    systemctl is-active --quiet $unit || return 0
    systemctl stop $unit
    systemctl unmask --quiet --runtime $agent
    start_agent
    echo cancelled
}

# The guests that still run, and whose turn came so many seconds ago.
due() { echo "$left" | awk -v by=$((now - $1)) '$2 <= by { print $1 }'; } # SECONDS

each() { xargs -r -P 4 -I VM timeout 20 virsh -q -c qemu:///system "$1" >/dev/null 2>&1; } # COMMANDS

# As the agent does: the power button every 5 s, after 10 s also the guest agent, and force at the deadline.
run() {
    pressed=0 button='' guest_agent=''
    while sleep 1; do
        now=$(seconds) deadline=$(cat $dir/deadline)
        left=$(cat $dir/guests)
        if running=$(timeout 10 virsh -q -c qemu:///system list --uuid); then
            left=$(echo "$running" | grep -oE '[0-9a-f-]{36}' | grep -Ff - $dir/guests)
        fi
        if [ -z "$left" ]; then
            # The other hosts' guests may need the storage on this one.
            if [ -e $dir/last ] || [ "$now" -ge $((deadline + 3)) ]; then break; fi
        elif [ "$now" -ge $((deadline + 20)) ]; then
            break
        elif [ "$now" -ge "$deadline" ]; then
            echo "stopping the remaining guests by force"
            echo "$left" | cut -d' ' -f1 | each 'destroy VM'
        elif [ "$now" -ge $((pressed + 5)) ]; then
            pressed=$now
            kill -0 "$button" 2>/dev/null || {
                due 0 | each 'domjobabort VM; dompmwakeup VM; shutdown VM --mode acpi' &
                button=$!
            }
            kill -0 "$guest_agent" 2>/dev/null || {
                due 10 | each 'shutdown VM --mode agent' &
                guest_agent=$!
            }
        fi
    done
    systemctl --no-block poweroff
}
