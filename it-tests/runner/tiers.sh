# shellcheck shell=bash disable=SC2154 # qf sets root, target, the package tables and the exit codes
# Sourced by qf: the tiers of ./qf test, and the phases of each.

# shellcheck source=report.sh
. "$root/it-tests/runner/report.sh"
# shellcheck source=parts.sh
. "$root/it-tests/runner/parts.sh"

phases=()      # one line of the summary each
maven_size=()  # how many modules and JVMs run at once
side_by_side=2 # how many Mavens

built_tests=(-Dsurefire.failIfNoSpecifiedTests=false -Dmaven.main.skip compile surefire:test)
concurrent=(-Djunit.jupiter.execution.parallel.enabled=true) # for the classes that ask for it

# Sets the caller's tier, shard and shards.
read_test_options() {
  local named="" share
  while (($#)); do
    case $1 in
      --extended | --all)
        [ "${named:=$1}" = "$1" ] || fail "$EX_USAGE" "test takes $named or $1, not both"
        tier=${1#--}
        ;;
      --shard=*) share=${1#*=} ;;
      --shard) share=${2:-} && shift $(($# > 1)) ;;
      *) fail "$EX_USAGE" "test knows --extended, --all and --shard, not '$1'" ;;
    esac
    shift
  done
  tier=${tier/all/nightly}
  [ -n "${share+given}" ] || return 0
  [ "$tier" = nightly ] || fail "$EX_USAGE" "--shard needs --all"
  if [[ $share =~ ^0*([1-9][0-9]{0,5})/0*([1-9][0-9]{0,5})$ ]] && ((BASH_REMATCH[1] <= BASH_REMATCH[2])); then
    shard=${BASH_REMATCH[1]} shards=${BASH_REMATCH[2]}
  else
    fail "$EX_USAGE" "--shard takes I/N with I from 1 to N, such as 2/4, not '$share'"
  fi
}

run_test() {
  local tier=ci shard=1 shards=1
  read_test_options "$@"
  pin_environment
  size_for_machine
  mkdir -p "$target"
  log=$target/qf-test.log
  [ "$tier" != extended ] || log=$target/qf-test-extended.log
  : >"$log"
  : >"$target/qf-lab.json"
  rm -rf "$root"/*/target/surefire-reports # a summary must not count yesterday's tests
  need "$build_packages"
  prepare_machine "$tier"
  phases+=("packages: $SECONDS s")
  "test_$tier"
}

# Tests run programs of /usr/sbin, talk to servers on loopback, and must not find the user's own cell.
pin_environment() {
  export PATH=$PATH:/usr/sbin:/sbin
  export no_proxy=localhost,127.0.0.1,::1,10.77.0.0/16${no_proxy:+,$no_proxy}
  unset LIBVIRT_DEFAULT_URI VIRSH_DEFAULT_CONNECT_URI QF_{COORDINATOR,TOKEN,TOKEN_FILE,CA,CERTIFICATE,KEY,ETC}
}

# Prints the memory of this machine or container, in MiB.
memory_mib() {
  local _ controller group
  {
    awk '/^MemTotal:/ { printf "%.0f\n", $2 * 1024 }' /proc/meminfo
    while IFS=: read -r _ controller group; do
      cat "/sys/fs/cgroup/$controller"{,"$group"}/memory.{max,limit_in_bytes} 2>/dev/null || true
    done </proc/self/cgroup
  } | grep '^[0-9]' | sort -n | awk 'NR == 1 { printf "%d\n", $1 / 1048576 }'
}

size_for_machine() {
  maven_size=(-T 2) # the coordinator's tests run while the agent's tests wait
  if (($(nproc) == 1)); then
    maven_size=(-T 1 -Dtest.jvms=1)
    side_by_side=1
  elif (($(memory_mib) < 6144)); then
    maven_size=(-T 1 -Dtest.jvms=2)
    side_by_side=1
  fi
  (($(memory_mib) >= 6144)) || maven_size+=(-Dtest.young=256m)
}

# Installs the tier's packages, and sets QF_NO_LAB, which tests that need the lab give as their reason to skip.
prepare_machine() {
  if [ "$(id -u)" = 0 ]; then
    ! is_debian || need "$lab_packages"
    need "$etcd_packages"$'\n'"$test_packages"
    [ "$1" = ci ] || need "$extended_packages"
    [ "$1" != nightly ] || need "$nightly_packages"
  fi
  QF_NO_LAB=$(lab_obstacle bridges)
  export QF_NO_LAB
  [ -z "$QF_NO_LAB" ] || [ "${CI:-false}" = false ] || fail "$EX_UNAVAILABLE" "CI does not skip the lab: $QF_NO_LAB"
}

# phase NAME COMMAND...
phase() {
  local began=$SECONDS result=passed
  progress "$1"
  trap 'exit 130' INT # Maven handles Ctrl-C itself, and the shell would then go on to the next phase
  "${@:2}" || result=FAILED
  phases+=("$1: $result, $((SECONDS - began)) s")
  [ "$result" = passed ]
}

finish() {
  summarise "${phases[@]}"
  [[ ${phases[*]} != *FAILED* ]]
}

test_ci() {
  ! phase build maven -T 2 -Dquick -DskipTests package || run_tier ci || true
  finish
}

test_extended() {
  ! lint_build || run_tier extended || true
  finish
}

# The formatter needs no classes, so it takes the core that is free while only one module can be compiled.
lint_build() {
  local second=(--fail-at-end spotless:check) options=(-T 2 -Dqf.test.tier=extended -DskipTests)
  if [ "$side_by_side" = 1 ]; then
    phase "build with lint and format checks" maven "${options[@]}" verify
  else
    beside "format checks" phase "build with lint" maven "${options[@]}" -Dspotless.check.skip verify
  fi
}

# run_tier TIER
# Tests that only compute have no deadlines. So they run in a Maven of their own, and take the processor time that the
# other tests and the scenarios leave while they wait.
run_tier() {
  local computing second
  if [ "$side_by_side" = 1 ]; then
    "phases_of_$1"
    return
  fi
  computing=$(printf '%s,' io/quorumfence/{sim/{,campaign/,script/,table/,world/},record/{,sim/},tla/,wire/}'*Test' \
    {CoreComponents,CoreState,Features,Layers,Manual,OperatorTexts,PureCore,Sizes}LawTest \
    {ExhaustivePlacement,NotifierSeeds}Test)
  computing=${computing%,}
  second=(--fail-never -Dquick "-Dqf.test.tier=$1" "${concurrent[@]}" -Dtest.jvms=1 -DtempDir=surefire-computing
    -Dtest="$computing" "${built_tests[@]}")
  # shellcheck disable=SC2016 # a property of the POM
  beside "tests that only compute" "phases_of_$1" \
    '-DargLine.jvm=${argLine.brief}' -Dtest="*Test,*Properties,!${computing//,/,!}"
}

# Both take Maven's options.
phases_of_ci() {
  phase tests run_classes ci "$@" || true
  if [ -z "$QF_NO_LAB" ]; then
    phase "failover in the lab" run_scenarios ci "$root/it-tests/scenarios"
  else
    printf 'fallback: the failover runs on loopback, without real VMs (%s)\n' "$QF_NO_LAB" >>"$log"
    phase "failover on loopback" run_classes nightly -Dtest=LoopbackDemoTest
  fi
}

phases_of_extended() {
  phase "extended tests" run_classes extended "$@" || true
  if [ -z "$QF_NO_LAB" ]; then
    # Two labs on two cores stall each other for seconds, which is enough to end a lease.
    phase "lab scenarios" run_scenarios extended "$root/it-tests/scenarios" \
      --jobs "$(($(nproc) >= 4 ? side_by_side : 1))"
  else
    phases+=("lab scenarios: skipped ($QF_NO_LAB)")
  fi
}

# run_classes TIER [OPTION...]
# Tests the build that is there. A module's failure does not keep the later modules from being tested.
run_classes() {
  maven "${maven_size[@]}" --fail-never -Dquick "-Dqf.test.tier=$1" "${@:2}" "${built_tests[@]}"
}

# beside NAME COMMAND...
# Runs the command, and meanwhile the phase NAME: a Maven with a low priority and the caller's arguments in "second".
# The two form a pipeline, through which nothing flows, because a background job would ignore Ctrl-C.
beside() {
  local own=$target/qf-beside began=$SECONDS code=0 result=passed
  shopt -s lastpipe # so that the command adds to this shell's phases
  : >"$own.begun"
  { second_maven "$own" >&8 | "${@:2}" || code=$?; } 8>&1
  cat "$own.log" >>"$log"
  has_passed "$own.begun" <"$own.log" || { result=FAILED && code=1; }
  phases+=("$1, beside that: $result, $(($(cat "$own.ended") - began)) s")
  return "$code"
}

second_maven() {
  (cd "$root" && with_lowest_priority mvn -B -ntp "${second[@]}" </dev/null 2>&1) | whole_lines | tee "$1.log" |
    follow_maven || true
  echo "$SECONDS" >"$1.ended"
}

# A kernel with autogroups shares the processors among sessions first, and each lab host is one. So nice alone would
# leave the command as much as a host. Ctrl-C does not reach its own session, so it ends with this shell instead.
with_lowest_priority() {
  # shellcheck disable=SC2016 # for the inner shell
  setpriv --pdeathsig TERM setsid nice -n 19 sh -c '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec "$@"' sh "$@" &
  wait $!
}

maven() {
  local mode=(--fail-at-end) before
  [[ " $* " != *" --fail-never "* ]] || mode=()
  before=$(wc -c <"$log")
  : >"$target/qf.stamp.new"
  (
    flock 9
    cd "$root" && mvn -B -ntp "${mode[@]}" "$@" </dev/null 2>&1 9>&- | whole_lines | tee -a "$log" | follow_maven
  ) 9>"$target/qf.lock" || return 1
  tail -c "+$((before + 1))" "$log" | has_passed "$target/qf.stamp.new" || return 1
  [[ " $* " = *" surefire:test "* ]] || mv "$target/qf.stamp.new" "$target/qf.stamp"
}

# Maven's output ends with a colour code and no newline.
whole_lines() { grep -a --line-buffered ''; }

# Reads the output of a Maven that began when the file was written. With --fail-never, its exit code says nothing.
has_passed() {
  (($(grep -ac '^\[INFO\] BUILD SUCCESS'))) || return 1
  [ "${CI:-false}" = false ] ||
    find "$root"/*/target -name 'TEST-*.xml' -newer "$1" -exec "$root/.ci/check-skips" {} +
}

# run_scenarios TIER FOLDER [OPTION...]
# The lab must hear of it when we are told to stop: it has namespaces and mounts to take down.
run_scenarios() {
  local child code=0 class=io.quorumfence.lab.LabMain
  has_main it-tests "$class" || { say "it-tests has no $class"; return "$EX_UNAVAILABLE"; }
  prepare_java it-tests "$class"
  export QF_LAB_SLACK=${QF_LAB_SLACK:-5s} # the result must not depend on this machine's speed
  "${java_command[@]}" lab run "${@:2}" --tier "$1" --again --json 2> >(follow_lab) >>"$target/qf-lab.json" &
  child=$!
  trap 'kill -TERM "$child" 2>/dev/null; wait "$child"; exit 143' TERM INT
  wait "$child" || code=$?
  trap - TERM INT
  return "$code"
}
