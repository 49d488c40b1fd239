#!/usr/bin/env bash
# Builds a released version from this repository's history, once.
#
#   released.sh CHECKOUT OUT COMMIT    leaves a built source tree in OUT
set -euo pipefail
checkout=$1 out=$2 RELEASE=$3
mkdir -p "$(dirname "$out")"
exec 9>"$out.lock"
flock 9
! grep -qsx "$RELEASE" "$out/built" || exit 0
git -C "$checkout" cat-file -e "$RELEASE^{commit}" 2>/dev/null || {
    echo "commit $RELEASE is not in this checkout; fetch the whole history (git fetch --unshallow)" >&2
    exit 1
}
# Not in place, so that an interrupted build leaves nothing half done.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/tree"
git -C "$checkout" archive "$RELEASE" | tar -x -C "$work/tree"
(cd "$work/tree" && mvn -B -q -ntp -Dquick -Dmaven.test.skip=true -pl host-agent,coordinator -am package 9>&-) >&2
rm -rf "$out"
mv "$work/tree" "$out"
echo "$RELEASE" >"$out/built"
