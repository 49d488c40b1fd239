#!/usr/bin/env bash
# Starts a stock Hazelcast member as the user nobody, with the agent's Java and Hazelcast. It ends after two minutes.
set -euo pipefail
agent=/proc/$(cat /run/qf-lab/agent.pid)
jar=$(find "$agent/fd" -lname '*/hazelcast-*.jar' -printf '%l\n' -quit)
cell=$(sed -n 's/.* in cell \([^:]*\): .*/\1/p' /var/log/qf/agent.log | tail -n 1)
install -d -m 755 /run/member
install -m 644 "$jar" /run/member/hazelcast.jar
install -m 644 "$(dirname "$0")/hazelcast.yaml" /run/member/
cd /run/member
setsid -f setpriv --reuid=nobody --regid=nogroup --clear-groups timeout -s KILL 120 \
  "$(readlink "$agent/exe")" -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dcell="$cell" -cp hazelcast.jar \
  com.hazelcast.core.server.HazelcastMemberStarter </dev/null >/var/log/qf/member.log 2>&1
