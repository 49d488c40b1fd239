#!/usr/bin/env bash
# Runs the fuzzers one after the other, each on one core: libFuzzer on the C parsers, Jazzer on the Java codecs.
set -euo pipefail

JAZZER=0.30.0
TARGET=io.quorumfence.wire.WireFuzzer

root=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")
out=$root/target/fuzz
c_sources=$root/host-agent/src/test/fuzz
java_tests=$root/shared-model/src/test
java_classes=$root/shared-model/target/classes:$out/classes
seconds=60
what=all

usage() {
  echo "qf: $1; usage: ./qf fuzz [--seconds N] [all | c | java | PARSER]" >&2
  exit 64
}

# The arguments that both fuzzers take. The corpus is kept, so that the next run goes on from it.
options_for() {
  mkdir -p "$out/$1-corpus"
  options=(-max_total_time="$seconds" -max_len=16384 -timeout=20 -print_final_stats=1
    -artifact_prefix="$out/$1-" "$out/$1-corpus")
}

build_c() { make -s -C "$c_sources" OUT="$(realpath -m --relative-to="$c_sources" "$out")" "$@"; }

build_java() {
  mkdir -p "$out/classes" "$out/java-corpus"
  javac -proc:none -nowarn -encoding UTF-8 -d "$out/classes" -sourcepath "$java_tests/java" \
    -cp "$root/shared-model/target/classes:$root/shared-model/target/lib/*" "$java_tests/java/${TARGET//.//}.java"
  java -cp "$java_classes" "$TARGET" "$out/java-corpus" >"$out/java-parsers"
}

# Runs a fuzzer with its output in a log, and ends the script at a finding.
run() {
  local log=$out/$1.log
  shift
  echo "qf: fuzzing for $seconds s; the log is $log"
  if ! "$@" >"$log" 2>&1; then
    grep -v '^#[0-9]' "$log" | tail -n 60 | cut -c1-300
    exit 1
  fi
  grep -E '^#[0-9]+\s+DONE|^Done |^parser ' "$log"
}

fuzz_c() {
  options_for c
  run c "$out/qf-fuzz" "${options[@]}" "$c_sources/inputs"
  command -v llvm-cov >/dev/null || return 0
  build_c COVERAGE=yes
  LLVM_PROFILE_FILE=$out/c.profraw "$out/qf-fuzz-coverage" -runs=0 "$out/c-corpus" "$c_sources/inputs" 2>/dev/null
  llvm-profdata merge -o "$out/c.profdata" "$out/c.profraw"
  llvm-cov report "$out/qf-fuzz-coverage" -instr-profile="$out/c.profdata" >"$out/c-coverage.txt"
  echo "qf: coverage by file is in $out/c-coverage.txt"
}

fuzz_java() {
  local artifact
  for artifact in jazzer jazzer-api; do
    [ -e "$out/$artifact-$JAZZER.jar" ] ||
      mvn -B -q -ntp -N -f "$root/pom.xml" dependency:copy -DoutputDirectory="$out" \
        -Dartifact="com.code-intelligence:$artifact:$JAZZER"
  done
  options_for java
  run java java -XX:+UseSerialGC -XX:-OmitStackTraceInFastThrow -Xmx512m \
    -cp "$java_classes:$out/jazzer-$JAZZER.jar:$out/jazzer-api-$JAZZER.jar" com.code_intelligence.jazzer.Jazzer \
    --target_class="$TARGET" --instrumentation_includes='io.quorumfence.**' --reproducer_path="$out" \
    "${options[@]}" "$java_tests/resources/fuzz"
}

while [ $# -gt 0 ]; do
  case $1 in
    --seconds) seconds=${2:-} && shift ;;
    --seconds=*) seconds=${1#*=} ;;
    -*) usage "unknown option '$1'" ;;
    *) [ "$what" = all ] || usage "'$what' and '$1' are two choices"; what=$1 ;;
  esac
  shift || true
done
[[ $seconds =~ ^[1-9][0-9]{0,6}$ ]] || usage "--seconds takes a whole number above 0, not '$seconds'"

unset QF_FUZZ_PARSER
case $what in
  all) build_c; build_java; fuzz_c; fuzz_java ;;
  c) build_c; fuzz_c ;;
  java) build_java; fuzz_java ;;
  *)
    export QF_FUZZ_PARSER=$what
    build_c
    "$out/qf-fuzz" --parsers >"$out/c-parsers"
    if grep -qxF -- "$what" "$out/c-parsers"; then
      fuzz_c
    else
      build_java
      grep -qxF -- "$what" "$out/java-parsers" ||
        usage "no parser is named '$what' (there are: $(cat "$out"/{c,java}-parsers | paste -sd' '))"
      fuzz_java
    fi
    ;;
esac
