#!/usr/bin/env bash
# Inside a box: what quorumfence-drain and -down.service do at a reboot, with a stand-in for systemctl. Returns
# when the agent has ended. With the argument poweroff, it is a power-off.
set -euo pipefail
standin=/run/shutdown
mkdir -p "$standin"
cat >"$standin/systemctl" <<END
#!/bin/sh
[ "\$1" = show ] && exec cat /run/qf-lab/agent.pid
[ "\$1" = list-jobs ] && exec echo ${1:-reboot}.target
echo stopping
END
chmod 755 "$standin/systemctl"
for script in qf-drain qf-down; do
  PATH=$standin:$PATH sh "$(dirname "$0")/../../../../packaging/bin/$script"
done
