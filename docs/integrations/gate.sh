#!/bin/sh
# Asks Quorumfence whether a VM may start, and takes the permit. Exit code 0: start it now, once, on DESTINATION.
# Everything else: do not start it, whatever was printed. Needs curl and jq. See docs/reference/integrations.md.
set -u

usage() {
  cat >&2 <<'USAGE'
usage: gate.sh --vm UUID --last-host HOST --destination HOST [--sibling HOST]... [--request-id ID] [--cell CELL]
               [--patience SECONDS]
environment: QF_COORDINATOR (http://127.0.0.1:8080), QF_CA, QF_TOKEN_FILE or QF_TOKEN;
             with QF_CERTIFICATE and QF_KEY it redeems at the destination's agent, else through the coordinator
exit codes: 0 ALLOW and redeemed; 3 REFUSE; 4 still PENDING; 5 redeemed by an earlier call with this id;
            6 LAST-HOST is no host of Quorumfence; 64 wrong call; 69 no answer; 70 an answer that is none
USAGE
  exit 64
}

vm='' last='' destination='' request='' cell='' patience=60 siblings='[]'
while [ $# -gt 0 ]; do
  [ $# -ge 2 ] || usage
  case "$1" in
    --vm) vm=$2 ;;
    --last-host) last=$2 ;;
    --destination) destination=$2 ;;
    --sibling) siblings=$(printf '%s' "$siblings" | jq -c --arg host "$2" '. + [$host]') || exit 70 ;;
    --request-id) request=$2 ;;
    --cell) cell=$2 ;;
    --patience) patience=$2 ;;
    *) usage ;;
  esac
  shift 2
done
[ -n "$vm" ] && [ -n "$last" ] && [ -n "$destination" ] || usage
case "$patience" in '' | *[!0-9]*) usage ;; esac
# As the answers spell it; empty when the VM was given by name.
uuid=$(printf '%s\n' "$vm" | tr A-F a-f | tr -d - | sed -nE '/^[0-9a-f]{32}$/s/(.{8})(.{4})(.{4})(.{4})/\1-\2-\3-\4-/p')
vm=${uuid:-$vm}
[ -n "$request" ] || request="fence-$uuid-$(date +%s)-$$" # at most 64 characters, with a process id of seven
case "$request" in *[!A-Za-z0-9._:-]*) usage ;; esac
coordinator=${QF_COORDINATOR:-http://127.0.0.1:8080}
for program in curl jq; do
  command -v "$program" >/dev/null 2>&1 || { echo "gate.sh: $program is missing; install it" >&2; exit 69; }
done
for file in "${QF_CA:-}" "${QF_CERTIFICATE:-}" "${QF_KEY:-}" "${QF_TOKEN_FILE:-}"; do
  [ -z "$file" ] || [ -r "$file" ] || {
    echo "gate.sh: QF_CA, QF_CERTIFICATE, QF_KEY and QF_TOKEN_FILE must name readable files, not '$file'" >&2
    exit 64
  }
done

say() { echo "[pre-fence vm=$vm suspect=$last peer=$destination] $*" >&2; }

# curl with the coordinator's credentials. The token goes through a pipe, so that it is in no argument list.
authorised_curl() {
  token=${QF_TOKEN:-$(tr -d '[:space:]' <"${QF_TOKEN_FILE:-/dev/null}")}
  { [ -z "$token" ] || printf 'header = "Authorization: Bearer %s"\n' "$token"; } |
    curl -sS -K - ${QF_CA:+--cacert "$QF_CA"} ${QF_KEY:+--cert "${QF_CERTIFICATE:-}" --key "$QF_KEY"} "$@"
}

# Calls curl; the status goes to $status (000: no answer), the body to $body.
call() {
  answer=$(authorised_curl --max-time 40 -H 'Content-Type: application/json' -w '\n%{http_code}' "$@" 2>/dev/null)
  status=$(printf '%s' "$answer" | tail -n 1)
  body=$(printf '%s' "$answer" | sed '$d')
}

# One field of the body as text; nothing when the body is no JSON or does not have it.
field() { printf '%s' "$body" | jq -r "$1 // empty" 2>/dev/null; }

question=$(jq -nc --arg vm "$vm" --arg last "$last" --arg to "$destination" --arg cell "$cell" \
  --argjson siblings "$siblings" '{vm: $vm, lastHost: $last, destination: $to, wait: "10s"}
   + (if $cell == "" then {} else {cell: $cell} end)
   + (if $siblings == [] then {} else {siblings: $siblings} end)') || exit 70

# A permit that comes when nobody waits for it any more lapses, and its request id is spent with it: so a request is
# taken back, with what it was given, before it is left. The next call goes on under the id's next number.
take_back() { call --max-time 15 -X DELETE "$coordinator/v1/start-requests/$id"; }

# The same id after PENDING, or after an answer that was lost, is the same question: a permit is given once.
until=$(($(date +%s) + patience))
id=$request number=1
while :; do
  call --data-binary "$(printf '%s' "$question" | jq -c --arg id "$id" '.requestId = $id')" \
    "$coordinator/v1/start-requests"
  case "$status" in
    200 | 201) break ;;
    409)
      [ "$(field .code)" != cancelled ] || {
        number=$((number + 1))
        id=$request.$number
        continue
      }
      say "REFUSE $(field .code): $(field .detail)"
      [ "$(field .code)" = unknown-host ] || exit 3
      # It may be the destination that is unknown, or one of ours in other letters: a host id is a DNS name.
      for host in "$last" "$(printf '%s' "$last" | tr '[:upper:]' '[:lower:]')"; do
        call "$coordinator/v1/hosts/$host"
        [ "$status" = 404 ] && [ "$(field .code)" = unknown-host ] || {
          [ "$host" = "$last" ] || say "host $host is known here, and $last is not: spell it alike"
          exit 3
        }
      done
      exit 6 ;;
    202)
      [ "$(date +%s)" -lt "$until" ] || {
        say "PENDING $(field .reason), still after $patience s"
        take_back
        exit 4
      } ;;
    000 | 429 | 5??)
      [ "$(date +%s)" -lt "$until" ] || { say "no answer from $coordinator (status $status)"; exit 69; }
      sleep 1 ;;
    400 | 401 | 403 | 404 | 415) say "refused as a request ($status): $(field .detail)"; exit 64 ;;
    *) say "status $status is no answer that is known here"; exit 70 ;;
  esac
done

# The permit has ids where the caller may have used a name, an address or an alias.
[ -n "$uuid" ] || vm=$(field .request.vm)
if [ "$(field .permit.destination)" != "$destination" ]; then
  known=$(authorised_curl -f --max-time 10 "$coordinator/v1/hosts/$destination${cell:+?cell=$cell}" 2>/dev/null |
    jq -r '.host // empty' 2>/dev/null)
  destination=${known:-$destination}
fi

permit=$(field .permit.id)
url=$(field .permit.redeemUrl)
[ "$(field .verdict)" = ALLOW ] && [ "$(field .permit.destination)" = "$destination" ] \
  && [ "$(field .permit.vm)" = "$vm" ] || { say "an ALLOW that is not for this VM and destination"; exit 70; }
case "$permit" in '' | *[!0-9]*) say "an ALLOW without a permit"; exit 70 ;; esac
case "$url" in https://*:*/v1/permits/"$permit"/redeem) ;; *) say "a permit without an https address"; exit 70 ;; esac

# An earlier call took it, and may have started the VM: to be told twice is to start twice, perhaps after it moved on.
[ "$(field .permit.stage)" = GRANTED ] || {
  say "permit $permit is $(field .permit.stage): an earlier call with id $id took it; see where the VM runs"
  exit 5
}

# The agent's certificate names the host id, the URL its address; curl connects to the one and checks the other.
at=${url#https://}
at=${at%%/*}
port=${at##*:}
mine=$(jq -nc --arg vm "$vm" '{vm: $vm}') || exit 70
redeem() { # the agent ends its own wait, which grows with the storage latency
  set -- --connect-timeout 10 --max-time 600 --data-binary "$mine"
  if [ -n "${QF_CERTIFICATE:-}" ]; then
    QF_TOKEN='' QF_TOKEN_FILE='' call "$@" --connect-to "$destination:$port:${at%:*}:$port" \
      "https://$destination:$port/v1/permits/$permit/redeem"
  else
    call "$@" "$coordinator/v1/permits/$permit/redeem"
  fi
}
for attempt in 1 2 3; do # redeeming again what is redeemed for this VM is harmless
  redeem
  case "$status" in 000 | 503) [ "$attempt" -lt 3 ] || break ;; *) break ;; esac # 503: not now, says a busy host
  sleep 1
done
if [ "$status" = 200 ] && [ "$(field .permit.stage)" = REDEEMED ] && [ "$(field .permit.vm)" = "$vm" ] \
  && [ "$(field .permit.destination)" = "$destination" ] && [ "$(field .permit.id)" = "$permit" ]; then
  say "ALLOW, permit $permit is redeemed"
  printf '%s\n' "$permit"
  exit 0
fi
case "$status" in
  000 | 503)
    say "permit $permit: $destination's agent does not answer; do not start, ask again with --request-id $request"
    code=69 ;;
  409)
    say "permit $permit is not redeemed: $(field .code) $(field .detail)"
    [ "$(field .code)" != permit-ended ] || exit 3 # its VM may have run
    code=3 ;;
  *) say "permit $permit is not redeemed: status $status"; code=70 ;;
esac
take_back
exit "$code"
