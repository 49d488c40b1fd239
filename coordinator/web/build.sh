#!/bin/sh
# Builds the live page into coordinator/target/web. With "check", also runs tsc, ESLint and Prettier.
# A step is skipped if its inputs have not changed since it last succeeded.
set -eu
cd "$(dirname "$0")"
out=../target/web

# step STAMP DIGEST COMMAND...
step() {
  stamp=$1 digest=$2
  shift 2
  [ "$(cat "$stamp" 2>/dev/null)" != "$digest" ] || return 0
  rm -f "$stamp"
  "$@" || {
    echo "[ERROR] coordinator/web: '$*' failed; the page needs Node.js 18.18 or later, and npm" >&2
    exit 1
  }
  echo "$digest" >"$stamp"
}

digest_of() { find "$@" -type f -exec sha256sum {} + | LC_ALL=C sort | sha256sum; }

sources=$(digest_of src index.html ./*.json ./*.js)
step node_modules/.installed "$(digest_of package.json package-lock.json)" npm ci --include=dev
step $out/built "$sources" npm run --silent build
[ "${1:-}" != check ] || step $out/checked "$sources $(digest_of test)" npm run --silent check
