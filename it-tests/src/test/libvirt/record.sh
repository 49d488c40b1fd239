#!/usr/bin/env bash
# Records which hooks this machine's libvirt calls for each line of operations.sh, and what qf-hook then asks the agent.
# usage, as root: record.sh QF-HOOK >libvirt-N.txt
# It runs two libvirt daemons, a and b, in namespaces of its own. A stand-in for the agent allows every start.
set -euo pipefail
self=$(readlink -f "$0")
work=/run/hooks

isolate() {
  exec unshare --mount --net --pid --fork --kill-child --mount-proc tini -- bash "$self" record "$(readlink -f "$1")"
}

daemon() {
  local host=$1 directory
  hostname "$host"
  mount --make-rprivate /
  for directory in /etc/libvirt /run/libvirt /var/lib/libvirt /var/cache/libvirt /var/log/libvirt; do
    mkdir -p "$work/$host$directory" "$directory"
    mount --bind "$work/$host$directory" "$directory"
  done
  mkdir -p /etc/libvirt/hooks
  printf '#!/bin/sh\nexec bash %q hook %s "$@"\n' "$self" "$host" >/etc/libvirt/hooks/qemu
  chmod +x /etc/libvirt/hooks/qemu
  printf '%s\n' "host_uuid = \"00000000-0000-4000-8000-00000000000$host\"" 'auth_unix_rw = "none"' \
    >/etc/libvirt/libvirtd.conf
  printf '%s\n' 'stdio_handler = "file"' 'user = "root"' 'group = "root"' 'security_driver = "none"' \
    'remember_owner = 0' 'namespaces = []' 'cgroup_controllers = []' 'migration_host = "127.0.0.2"' \
    >/etc/libvirt/qemu.conf
  exec libvirtd --pid-file "$work/$host/pid"
}

hook() {
  local host=$1
  shift
  printf ' %s:%s' "$host" "$2" >>$work/calls
  if [ "$2" = migrate ] && [ -e $work/client ]; then
    kill -KILL "$(cat $work/client)"
    rm $work/client
  fi
  exec $work/qf-hook --conf "$work/$host/hook" "$@"
}

agent() {
  # shellcheck disable=SC2016 # Perl's variables
  exec perl -MIO::Socket::UNIX -e '
    my $server = IO::Socket::UNIX->new(Local => $ARGV[0], Listen => 8) or die $!;
    while (my $call = $server->accept) {
      my $line = <$call>;
      my ($word) = $line =~ /^(\w+)/;
      $word = "reserve" if $line =~ /^start .* incoming=1/;
      if ($word eq "disks") {
        print $call "send\n";
        local $/ = "\0";
        $word .= "=" . join "+", scalar(<$call>) =~ /<source .*?(?:file|volume)=.(?:\S*\/)?([\w.-]+)/g;
      }
      open my $calls, ">>", $ARGV[1];
      print $calls "[$word]";
      close $calls;
      print $call $word =~ /^disks/ ? "free\n" : $word eq "reserve" ? "allow 1 reservation 1\n" : "allow 1\n";
    }' "$work/agent.sock" $work/calls
}

uri() { printf 'qemu+unix:///system?socket=%s/%s/run/libvirt/libvirt-sock' $work "$1"; }
a() { timeout 60 virsh -q -c "$(uri a)" "$@"; }
b() { timeout 60 virsh -q -c "$(uri b)" "$@"; }

# Starts the host's libvirt daemon, after ending the one that runs.
boot() {
  local pid=$work/$1/pid
  if [ -e "$pid" ]; then
    pid=$(cat "$pid")
    kill "$pid"
    wait "$pid" || true
  fi
  unshare --mount --uts bash "$self" daemon "$1" >>$work/daemons.log 2>&1 &
  for _ in $(seq 300); do
    if "$1" list >/dev/null 2>&1; then return; fi
    sleep 0.2
  done
  cat $work/daemons.log >&2
  return 1
}

# Runs one operation and prints its line.
op() {
  local result=ok
  : >$work/calls
  "$@" >/dev/null 2>$work/error || result=fails
  [ $result = ok ] || printf '%s: %s\n' "$*" "$(cat $work/error)" >&2
  printf '%s | %s |%s\n' "${*//$work\//}" $result "$(cat $work/calls)"
}

record() {
  local host
  mount -t tmpfs tmpfs /run
  ip link set lo up
  mkdir -p $work/{a,b}
  cd $work
  cp "$1" qf-hook
  agent &
  for host in a b; do
    (umask 077 && printf 'mode=enforce\nsocket=%s\nrun=%s\ndeadline-ms=1500\n' $work/agent.sock $work/$host >$host/hook)
    boot "$host"
  done
  # shellcheck source=/dev/null
  source "$(dirname "$self")/operations.sh"
}

case ${1:?usage: record.sh QF-HOOK} in
  record | daemon | hook) "$@" ;;
  *) isolate "$1" ;;
esac
