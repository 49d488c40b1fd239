# shellcheck shell=bash disable=SC2034 # the sourcing scripts read qf_detail
# The coordinator client that all integrations source. It starts no program but curl, because CloudStack gives its
# activity check about 60 ms. Functions leave the cause of a failure in $qf_detail and print nothing.

qf_detail=''

# Reads KEY=VALUE lines from the settings file. The environment wins over the file.
qf_read_settings() {
  local file=${QF_CLIENT_CONF:-/etc/quorumfence-client/client.conf} text line key value number=0
  local setting='^\s*(export\s+)?(QF_(COORDINATOR|CELL|TOKEN_FILE|CA|CERTIFICATE|KEY|PATIENCE))\s*=\s*(.*\S)?\s*$'
  local blank='^\s*(#|$)'
  local -A found=()
  [ -e "$file" ] || [ -n "${QF_CLIENT_CONF:-}" ] || return 0
  [[ ! -d $file && -r $file ]] || { qf_detail="cannot read $file"; return 1; }
  IFS= read -rd '' text <"$file"
  text=${text//$'\r\n'/$'\n'}
  while IFS= read -r line; do
    number=$((number + 1))
    line=${line#$'\xef\xbb\xbf'}
    [[ $line =~ $blank ]] && continue
    [[ ${line%%[[:blank:]]#*} =~ $setting ]] || { qf_detail="$file, line $number: not a known KEY=VALUE"; return 1; }
    value=${BASH_REMATCH[4]#[\"\']}
    found[${BASH_REMATCH[2]}]=${value%[\"\']}
  done <<<"${text//$'\r'/$'\n'}"
  for key in "${!found[@]}"; do
    [ -n "${!key:-}" ] || printf -v "$key" %s "${found[$key]}"
  done
}

# Call once, before any request.
qf_configure() {
  qf_read_settings || return
  local file
  for file in "${QF_TOKEN_FILE:-}" "${QF_CA:-}" "${QF_CERTIFICATE:-}" "${QF_KEY:-}"; do
    [ -z "$file" ] || [ -r "$file" ] || { qf_detail="cannot read $file"; return 1; }
  done
  qf_token=${QF_TOKEN:-}
  [ -n "$qf_token" ] || [ -z "${QF_TOKEN_FILE:-}" ] || read -r qf_token <"$QF_TOKEN_FILE"
  qf_token=${qf_token//[[:space:]]/}
  IFS=', ' read -ra qf_coordinators <<<"${QF_COORDINATOR:-http://127.0.0.1:8080}"
}

# qf_call URL SECONDS [CURL-ARGUMENT]...: sets $qf_status (000 without an answer) and $qf_body.
qf_call() {
  local url=$1 seconds=$2 answer
  shift 2
  # The token goes through a pipe, so that it is in no argument list.
  answer=$(printf '%s\n' "${qf_token:+header = \"Authorization: Bearer $qf_token\"}" |
    curl -q -gsS -K - --connect-timeout 2 --max-time "$seconds" -w '\n%{http_code}' ${QF_CA:+--cacert "$QF_CA"} \
      ${QF_CERTIFICATE:+--cert "$QF_CERTIFICATE"} ${QF_KEY:+--key "$QF_KEY"} "$@" --url "$url" 2>&1) ||
    answer=$answer$'\n000'
  qf_status=${answer##*$'\n'}
  qf_body=${answer%%$'\n'*}
  qf_detail="$url: HTTP $qf_status"
  [ "$qf_status" != 000 ] || qf_detail="$url: $qf_body"
  local detail='"detail":"(([^"\]|\\.)*)"'
  [[ ! $qf_body =~ $detail ]] || qf_detail=${BASH_REMATCH[1]}
}

# qf_says FIELD VALUE: whether the last answer has this text field. JSON escapes quotes, so no other text can match.
qf_says() { [[ $qf_body == *"\"$1\":\"$2\""* ]]; }

# qf_fence HOST VM SECONDS: succeeds only on ALLOW. VM may be empty. Asks each coordinator in turn until one allows,
# the host or VM is seen running, the request is wrong, or the time is over.
qf_fence() {
  local host=$1 vm=$2 seconds=$3 id="fence-$$-$RANDOM-$RANDOM" coordinator wait end
  qf_status=000 qf_body=''
  [[ $seconds =~ ^[0-9]{1,6}$ ]] || { qf_detail="the time limit must be whole seconds, not '$seconds'"; return 1; }
  [[ -n $host && $host$vm${QF_CELL:-} != *[\"\\[:cntrl:]]* ]] || { qf_detail='no valid host, VM or cell'; return 1; }
  local fields="\"host\":\"$host\"${vm:+,\"vm\":\"$vm\"}${QF_CELL:+,\"cell\":\"$QF_CELL\"},\"requestId\":\"$id\""
  end=$((SECONDS + 10#$seconds))
  while :; do
    for coordinator in "${qf_coordinators[@]}"; do
      wait=$((end - SECONDS > 5 ? 5 : end > SECONDS ? end - SECONDS : 0))
      qf_call "${coordinator%/}/v1/fence-requests" $((wait + 3)) -H 'Content-Type: application/json' \
        --data-binary "{$fields,\"wait\":\"${wait}s\"}"
      case $qf_status in
        201) qf_says verdict ALLOW; return ;;
        409) [[ $qf_body != *'"code":"'@(host-alive|unknown-host|vm-seen-elsewhere)\"* ]] || return 1 ;;
        000 | 202 | 429 | 5??) ;;
        *) return 1 ;;
      esac
    done
    [ "$SECONDS" -lt "$end" ] || return 1
    [ "$qf_status" = 202 ] || sleep 1
  done
}
