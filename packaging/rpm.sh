#!/usr/bin/env bash
# Makes an RPM of the tree that build.sh has laid out for a Debian package, with the same maintainer scripts. Changes
# the tree.
#
#   rpm.sh TREE FRAGMENT OUT    FRAGMENT holds the lines of the spec that only this package has
set -euo pipefail
root=$1 fragment=$2 out=$3
top=$root.rpm
mkdir "$top"
mv "$root/DEBIAN" "$top"
if [ -d "$root/lib" ]; then
  mkdir -p "$root/usr/lib"
  cp -a "$root/lib/." "$root/usr/lib"
  rm -r "${root:?}/lib"
fi

field() { sed -n "s/^$1: //p" "$top/DEBIAN/control"; }

# RPM passes a script the number of versions that will be installed; dpkg passes a verb.
scriptlet() { # SECTION DEBIAN-SCRIPT LINE-THAT-SETS-THE-ARGUMENTS
  [ -f "$top/DEBIAN/$2" ] || return 0
  printf '\n%%%s\n%s\n' "$1" "$3"
  sed -e 1d -e 's/%/%%/g' "$top/DEBIAN/$2"
}

newest_glibc() {
  { objdump -T "$root"/usr/libexec/quorumfence/* 2>/dev/null || true; } |
    sed -n 's/.*GLIBC_\([0-9.]*\).*/\1/p' | sort -V | tail -1
}

spec() {
  printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: %s\nLicense: Apache-2.0\nAutoReqProv: no\n' \
    "$(field Package)" "$(field Version)" "$(field Description)"
  if [ "$(field Architecture)" = all ]; then
    echo "BuildArch: noarch"
  else
    echo "Requires: glibc >= $(newest_glibc)"
  fi
  cat "$fragment"
  printf '\n%%description\n'
  sed -n -e 's/^ \.$//p' -e 's/^ //p' "$top/DEBIAN/control"
  # shellcheck disable=SC2016 # for the shell of the scriptlet
  {
    scriptlet pre preinst 'set -- upgrade'
    # The group must exist before the file is unpacked.
    [ ! -e "$root/usr/libexec/quorumfence/qf-fence-shell" ] ||
      echo 'getent group quorumfence-fence >/dev/null || groupadd --system quorumfence-fence'
    scriptlet post postinst 'if [ "$1" = 1 ]; then set -- configure ""; else set -- configure upgrade; fi'
    scriptlet preun prerm 'if [ "$1" = 0 ]; then set -- remove; else set -- upgrade; fi'
    scriptlet postun postrm 'set -- remove'
  }
  printf '\n%%files\n%%defattr(-,root,root,-)\n'
  (cd "$root" && find . -name qf-fence-shell -printf '%%attr(4750,root,quorumfence-fence) /%P\n' -o \
    ! -type d -printf '"/%P"\n' -o \( -path '*quorumfence*' -o -empty \) -printf '%%dir "/%P"\n' | sort)
}

spec >"$top/spec"
rpmbuild --quiet -bb --buildroot "$root" --define "_topdir $top" --define "_dbpath $top/db" \
  --define "_rpmdir $(readlink -f "$out")" --define '_rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm' \
  --define '_binary_payload w1.gzdio' --define '_build_id_links none' --define '_buildhost localhost' \
  --define 'use_source_date_epoch_as_buildtime 1' --define 'clamp_mtime_to_source_date_epoch 1' "$top/spec"
