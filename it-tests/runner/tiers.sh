# shellcheck shell=bash disable=SC2154 # qf sets root, target, the package tables and the exit codes
# Sourced by qf: the tiers of ./qf test, and the phases of each.

# shellcheck source=report.sh
. "$root/it-tests/runner/report.sh"

phases=()     # one line of the summary each
maven_size=() # how many modules and JVMs run at once

run_test() {
  local tier=ci word
  for word; do
    case $word in
      --quick | --extended | --all) ;;
      *) fail "$EX_USAGE" "test knows --quick, --extended and --all, not '$word'" ;;
    esac
    [ "$word" = "$1" ] || fail "$EX_USAGE" "test takes $1 or $word, not both"
    tier=${word#--}
    tier=${tier/all/nightly}
  done
  pin_environment
  size_for_machine
  mkdir -p "$target"
  log=$target/qf-test.log
  [ "$tier" != extended ] || log=$target/qf-test-extended.log
  : >"$log"
  : >"$target/qf-lab.json"
  rm -rf "$root"/*/target/surefire-reports # a summary must not count yesterday's tests
  need "$build_packages"
  [ "$tier" = quick ] || prepare_machine "$tier"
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
  elif (($(memory_mib) < 6144)); then
    maven_size=(-T 1 -Dtest.jvms=2)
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

test_quick() {
  phase "quick tests" maven "${maven_size[@]}" -Dquick -Dqf.test.tier=quick package || true
  finish
}

test_ci() {
  if phase build maven -T 2 -Dquick -DskipTests package; then
    phase tests run_classes ci || true
    if [ -z "$QF_NO_LAB" ]; then
      phase "failover in the lab" run_scenarios ci "$root/it-tests/scenarios" || true
    else
      # Maven's last line has no end.
      printf '\nfallback: the failover runs on loopback, without real VMs (%s)\n' "$QF_NO_LAB" >>"$log"
      phase "failover on loopback" \
        run_classes nightly -Dtest=LoopbackDemoTest -Dsurefire.failIfNoSpecifiedTests=false || true
    fi
  fi
  finish
}

test_extended() {
  if phase "build with lint and format checks" maven -T 2 -Dqf.test.tier=extended -DskipTests verify; then
    phase "extended tests" run_classes extended || true
    if [ -z "$QF_NO_LAB" ]; then
      phase "lab scenarios" run_scenarios extended "$root/it-tests/scenarios" || true
    else
      phases+=("lab scenarios: skipped ($QF_NO_LAB)")
    fi
  fi
  finish
}

# run_classes TIER [OPTION...]
# Tests the build that is there. A module's failure does not keep the later modules from being tested.
run_classes() {
  maven "${maven_size[@]}" --fail-never -Dquick "-Dqf.test.tier=$1" "${@:2}" -Dmaven.main.skip compile surefire:test
}

# The parts are the build, each test class that mentions the nightly tier, all other classes, and each scenario.
test_nightly() {
  local tree record failed=() earlier=0 now=0 classes class others='*Test,*Properties' scenario
  local tests=(maven -Dquick -Dqf.test.tier=nightly -Dsurefire.failIfNoSpecifiedTests=false package)
  tree=$(tree_digest)
  record=$target/qf-passed/$tree-$(id -u) # without root, many tests are skipped
  mkdir -p "$target/qf-passed"
  mapfile -t classes < <(grep -rlis --include='*Test.java' nightly "$root"/*/src/test | sed 's,.*/java/,,' | sort -u)
  for class in "${classes[@]}"; do others+=",!$class"; done
  run_part build maven -DskipTests verify
  if [ "${#failed[@]}" = 0 ]; then
    build # the jars may be those of another tree
    run_part tests "${tests[@]}" -Dtest="$others"
    for class in "${classes[@]}"; do run_part "$class" "${tests[@]}" -Dtest="$class"; done
    for scenario in "$root"/it-tests/scenarios/*/; do
      run_part "scenario $(basename "$scenario")" run_scenarios nightly "${scenario%/}"
    done
  fi
  summarise "${phases[@]}" "parts: $now passed now, $earlier earlier on this tree, ${#failed[@]} failed" \
    "${failed[@]}" "to run every part again, delete target/qf-passed"
  [ "${#failed[@]}" = 0 ]
}

# run_part NAME COMMAND...: uses the variables of test_nightly.
run_part() {
  local name=$1
  shift
  if grep -qsxF -- "$name" "$record"; then
    earlier=$((earlier + 1))
    return
  fi
  progress "part: $name"
  trap 'exit 130' INT # Maven handles Ctrl-C itself, and the shell would then go on to the next part
  if "$@"; then
    [ "$(tree_digest)" = "$tree" ] || fail 1 "files changed during the part '$name'; run ./qf test --all again"
    printf '%s\n' "$name" >>"$record"
    now=$((now + 1))
  else
    failed+=("FAILED: $name")
  fi
}

# Names and contents of all files, except what builds, editors and redirected output leave behind.
tree_digest() (
  cd "$root" || exit
  find qf pom.xml ./*.md .mvn .ci ./*/ \
    \( -name target -o -name lab-runs -o -name node_modules -o -name __pycache__ -o -path '*/.*' \) -prune \
    -o -type f -print0 2>/dev/null | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c1-16 || true
)

maven() {
  local mode=(--fail-at-end) before
  [[ " $* " != *" --fail-never "* ]] || mode=()
  before=$(wc -c <"$log")
  : >"$target/qf.stamp.new"
  (
    flock 9
    cd "$root" && mvn -B -ntp "${mode[@]}" "$@" 9>&- 2>&1 | tee -a "$log" | follow_maven
  ) 9>"$target/qf.lock" || return 1
  # With --fail-never, Maven's exit code says nothing.
  grep -aq '^\[INFO\] BUILD SUCCESS' < <(tail -c "+$((before + 1))" "$log") || return 1
  [ "${CI:-false}" = false ] ||
    find "$root"/*/target -name 'TEST-*.xml' -newer "$target/qf.stamp.new" -exec "$root/.ci/check-skips" {} + ||
    return 1
  [[ " $* " = *" surefire:test "* ]] || mv "$target/qf.stamp.new" "$target/qf.stamp"
}

# run_scenarios TIER FOLDER
# The lab must hear of it when we are told to stop: it has namespaces and mounts to take down.
run_scenarios() {
  local child code=0 class=io.quorumfence.lab.LabMain
  has_main it-tests "$class" || { say "it-tests has no $class"; return "$EX_UNAVAILABLE"; }
  prepare_java it-tests "$class"
  export QF_LAB_SLACK=${QF_LAB_SLACK:-5s} # the result must not depend on this machine's speed
  "${java_command[@]}" lab run "$2" --tier "$1" --again --json 2> >(follow_lab) >>"$target/qf-lab.json" &
  child=$!
  trap 'kill -TERM "$child" 2>/dev/null; wait "$child"; exit 143' TERM INT
  wait "$child" || code=$?
  trap - TERM INT
  return "$code"
}
