# shellcheck shell=bash disable=SC2154 # qf and tiers.sh set root, target, phases, concurrent, shard and shards
# Sourced by tiers.sh: ./qf test --all. It runs in parts, and repeats a passed part only after its inputs have changed.

test_nightly() {
  local record manifest part left=() failed=() earlier=0 now=0 begun=0
  record=$target/qf-passed/uid-$(id -u) # without root, many tests are skipped
  mkdir -p "$target/qf-passed"
  manifest=$(list_files)
  while IFS= read -r part; do
    if grep -qsxF -- "$(key_of "$part" "$manifest")" "$record"; then earlier=$((earlier + 1)); else left+=("$part"); fi
  done < <(list_parts | awk -v shard="$shard" -v shards="$shards" '(NR - 1) % shards == shard - 1')
  [ "${#left[@]}" = 0 ] || printf 'left: %s\n' "${left[@]}"

  for part in "${left[@]}"; do
    progress "part $((++begun)) of ${#left[@]}: $part"
    if run_and_record "$part" "$record"; then now=$((now + 1)); else failed+=("FAILED: $part"); fi
    [ "${failed[0]:-}" != "FAILED: build" ] || break
  done
  summarise "${phases[@]}" \
    "parts: $now passed now, $earlier passed earlier, ${#failed[@]} failed, $((${#left[@]} - now)) left" \
    "${failed[@]}" "to run every part again, delete target/qf-passed"
  [ "${#failed[@]}" = 0 ]
}

nightly_classes() {
  { grep -rlis --include='*Test.java' nightly "$root"/*/src/test || true; } | sed 's,.*/java/,,' | sort -u
}

# The build, the ordinary tests, each test class that mentions the nightly tier, and each scenario.
list_parts() {
  printf '%s\n' build tests
  nightly_classes
  basename -a "$root"/it-tests/scenarios/*/ | sed 's/^/scenario /'
}

# run_and_record PART RECORD
run_and_record() {
  local key
  key=$(key_of "$1" "$(list_files)")
  trap 'exit 130' INT # Maven handles Ctrl-C itself, and the shell would then go on to the next part
  run_part "$1" || return 1
  [ "$(key_of "$1" "$(list_files)")" = "$key" ] ||
    fail 1 "its inputs changed during the part '$1'; run ./qf test --all again"
  printf '%s\n' "$key" >>"$2"
}

run_part() {
  local tests=(maven -Dquick -Dqf.test.tier=nightly -Dsurefire.failIfNoSpecifiedTests=false package)
  [ "$1" = build ] || build || exit 1 # the jars may be those of another tree
  case $1 in
    build) maven -DskipTests verify ;;
    tests) "${tests[@]}" -Dtest="*Test,*Properties$(nightly_classes | sed 's/^/,!/' | tr -d '\n')" ;;
    'scenario '*) run_scenarios nightly "$root/it-tests/scenarios/${1#scenario }" ;;
    io/quorumfence/sim/*) "${tests[@]}" "${concurrent[@]}" -Dtest="$1" ;;
    *) "${tests[@]}" -Dtest="$1" ;;
  esac
}

# The digest and the path of every file, except what builds, editors and redirected output leave behind.
list_files() (
  cd "$root" || exit
  # shellcheck disable=SC2035 # no name here begins with a hyphen
  find qf pom.xml *.md .mvn .ci */ \
    \( -name target -o -name lab-runs -o -name node_modules -o -name __pycache__ -o -path '*/.*' \) -prune \
    -o -type f -print0 2>/dev/null | sort -z | xargs -0 sha256sum || true
)

# key_of PART FILES
key_of() { printf '%s %s\n' "$(inputs_of "$1" <<<"$2" | sha256sum | cut -c1-16)" "$1"; }

# Keeps the lines of list_files that can change the part's result. A file counts unless it is known not to.
inputs_of() {
  local pages='.*[.]md$' scenarios=it-tests/scenarios/ harness=it-tests/src/main/java/io/quorumfence
  local unused='^$' used='^$'
  case $1 in
    tests | */PackagesTest.java) ;; # they check every page
    build) unused="$pages|$scenarios|bench/" ;;
    */tla/ModelTest.java) unused='.*/src/|'"$pages|$scenarios|(bench|conf|docs|integrations|packaging|coordinator/web)/"
      used='it-tests/src/(test/.*tla|testkit/java)/' ;;
    io/quorumfence/sim/*) unused="$pages|$scenarios|$harness/(lab|bench)/|it-tests/src/test/tla/|packaging/" ;;
    'scenario '*) unused="$pages|$scenarios|$harness/(sim|bench)/|[^/]*/src/test|bench/"
      used="$scenarios${1#scenario }/" ;;
    *) unused="[^/]*[.]md$|$scenarios|it-tests/src/test/tla/" ;; # some run the commands of a page in docs/
  esac
  awk -v unused="^($unused)" -v used="^($used)" '{ path = substr($0, 67) } path !~ unused || path ~ used'
}
