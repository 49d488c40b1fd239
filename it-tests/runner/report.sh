# shellcheck shell=bash disable=SC2154 # qf and tiers.sh set root, target and log
# Sourced by qf: what ./qf test shows while it runs, and its summary. Everything else goes to the log alone.

PROGRESS_SECONDS=20
FAILURE_LINES=15
SCENARIO_LOG_LINES=8

progress() { printf '[%2d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

# Reads Maven's output. Shows its errors, the start of each failed test's report, and how many classes have run.
follow_maven() {
  local line classes=0 shown=$SECONDS left=0
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in
      '['*'] Tests run: '*' -- in '*)
        classes=$((classes + 1))
        if ((SECONDS - shown >= PROGRESS_SECONDS)); then
          shown=$SECONDS
          progress "  $classes test classes have run"
        fi
        ;;
      '[ERROR] '*' <<< '*)
        printf '%.300s\n' "$line"
        left=$FAILURE_LINES
        ;;
      '[ERROR] ' | '[ERROR] [Help '* | '[ERROR] -> [Help '* | '[ERROR] '*'e-run Maven'*) ;;
      '[ERROR] For more information'* | '[ERROR] After correcting'*) ;;
      '[ERROR] '*' -rf :'* | '[ERROR] See dump files'*) ;;
      '[ERROR] '*) printf '%.300s\n' "$line" ;;
      '[INFO] '* | '[WARNING] '*) left=0 ;;
      *) if ((left-- > 0)); then printf '%.300s\n' "$line"; fi ;;
    esac
  done
}

# Reads the lab's timeline, and shows which scenario begins.
follow_lab() {
  local line
  while IFS= read -r line; do
    printf '%s\n' "$line" >>"$log"
    case $line in
      '== '*) progress "  ${line#== }" ;;
      'qf: '* | 'lab: '*) printf '%.300s\n' "$line" ;;
    esac
  done
}

# One line for each reason to skip a test, apart from the tier.
summarise_skips() {
  { grep -hsoE '<skipped (message="[^"]*|type=.*)' "$root"/*/target/surefire-reports/TEST-*.xml || true; } |
    sed -E -e '/qf\.test\.tier|nightly|retried: /d' \
      -e 's/^<skipped (message="|.*AbortedException: )(.*Assumption failed: )?(skipped: )?//' |
    sort | uniq -c | sed -E "s/^ *([0-9]+) /skipped, \\1: /; s/&apos;/'/g"
}

# Shows why each failed run of a scenario failed, and its last warnings and recovery states. CI keeps no run's folder.
summarise_failed_scenarios() {
  local result folder
  { grep -hs '"passed":false' "$target/qf-lab.json" || true; } | while IFS= read -r result; do
    sed -E 's/"I[0-9]+":"(ok|not-judged)",?//g; s/\\"//g; s/,"repetition":.*/}/' <<<"$result" | cut -c1-700
    [[ $result =~ \"report\":\"([^\"]+) ]] || continue
    folder=${BASH_REMATCH[1]}
    (cd "$folder" && grep -aHsE 'Z (WARN|ERROR) | recovery vm=' -- */log/agent.log coordinator*.log) |
      sed -E 's/^([a-z0-9]+)[^:]*:([^ ]+) [^]]*\] [^ ]+ - (recovery vm=[^ ]+ )?/\2 \1: /' |
      sort | tail -n "$SCENARIO_LOG_LINES" | sed 's/^[^T]*T/  /' | cut -c1-300 || true
  done
}

summarise_slowest() {
  { grep -hs -m 1 '^<testsuite ' "$root"/*/target/surefire-reports/TEST-*.xml || true; } |
    sed -E 's/.* name="([^"]*\.)?([^".]*)" time="([0-9,]*).*/\3 \2/; s/,//g' | sort -rn |
    awk 'NR <= 5 { list = list (NR > 1 ? ", " : "") $2 " " $1 " s" } END { if (NR) print "slowest classes: " list }'
}

# Counts from the module's reports, because the log mixes the lines of modules that are tested side by side.
summarise_module() {
  local reports=("$root/$1"/target/surefire-reports/TEST-*.xml)
  [ -e "${reports[0]}" ] || return 0
  awk -F '[<> /]+' -v module="$1" '
    /^ +<(testcase|failure|error|skipped)[ \/>]/ { n[$2]++ }
    END {
      printf "[INFO] Tests run: %d, Failures: %d, Errors: %d, Skipped: %d -- in %s\n",
        n["testcase"], n["failure"], n["error"], n["skipped"], module
    }' "${reports[@]}"
}

# Prints what was skipped, replaced or retried, then the given lines, and last the sum of the test runner's own totals.
summarise() {
  printf '%s\n' '' '---- qf test ----'
  summarise_skips
  grep -ahso -E '^fallback: .*|retried: [A-Z].*' "$log" | cut -c1-400 || true
  summarise_failed_scenarios
  printf '%s\n' "$@" "total: $SECONDS s; the log is ${log#"$root"/}"
  summarise_slowest
  local module
  for module in shared-model host-agent coordinator it-tests; do summarise_module "$module"; done
  awk '
    /^\[[A-Z]+\] Tests run:/ && !/ in / {
      sub(/.*Tests run:/, "")
      n = split($0, count, /[^0-9]+/)
      for (i = 1; i <= 4; i++) sum[i] += count[i + 1]
    }
    END { printf "[INFO] Tests run: %d, Failures: %d, Errors: %d, Skipped: %d\n", sum[1], sum[2], sum[3], sum[4] }
  ' "$log"
}
