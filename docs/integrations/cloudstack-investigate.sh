#!/bin/sh
# What a CloudStack investigator may say of a host:  cloudstack-investigate.sh HOST
# Exit codes: 0 its Quorumfence agent answers with a live lease; 1 its VMs are proven stopped; 2 unknown; 64 wrong call.
# An investigator returns Down for 1 and Disconnected otherwise: CloudStack's Up is about CloudStack's own agent.
set -u
[ $# -eq 1 ] || { echo "usage: cloudstack-investigate.sh HOST" >&2; exit 64; }
case "$1" in '' | *[!A-Za-z0-9.-]*) echo "cloudstack-investigate.sh: '$1' is no host id" >&2; exit 64 ;; esac

# curl with the coordinator's credentials. The token goes through a pipe, so that it is in no argument list.
authorised_curl() {
  token=${QF_TOKEN:-$(tr -d '[:space:]' <"${QF_TOKEN_FILE:-/dev/null}")}
  { [ -z "$token" ] || printf 'header = "Authorization: Bearer %s"\n' "$token"; } |
    curl -sS -K - ${QF_CA:+--cacert "$QF_CA"} ${QF_KEY:+--cert "${QF_CERTIFICATE:-}" --key "$QF_KEY"} "$@"
}

coordinator=${QF_COORDINATOR:-http://127.0.0.1:8080}
host=$(authorised_curl -f --max-time 10 "$coordinator/v1/hosts/$1" 2>/dev/null)
# By what jq prints: the exit code of some versions is 0 when there was nothing to read.
known() { [ "$(printf '%s' "$host" | jq -r "$1" 2>/dev/null)" = true ]; }

if known '.state == "proven-gone" or .state == "shut-down"'; then
  # The proof may not cover a VM of class ignore. An older coordinator cannot tell, and answers 404.
  status=$(authorised_curl --max-time 10 -o /dev/null -w '%{http_code}' -H 'Content-Type: application/json' \
    --data-binary "{\"host\":\"$1\"}" "$coordinator/v1/fence-requests" 2>/dev/null)
  case $status in 201 | 404) ;; *) echo "unknown: status $status; see qf fence-request $1"; exit 2 ;; esac
  echo "Down: $1 is proven gone"
  exit 1
elif known '.state == "joined" and .agent == "answers" and .leaseLive == true'; then
  echo "Up: $1 answers and holds its lease"
  exit 0
fi
echo "unknown: $(printf '%s' "$host" | jq -r '.state // .detail // "no answer"' 2>/dev/null || echo 'no answer')"
exit 2
