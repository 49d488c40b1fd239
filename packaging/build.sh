#!/usr/bin/env bash
# Makes the Debian packages from what Maven has built: build.sh OUT. Run by `./qf package`; needs dpkg-deb.
# With `rpm` after OUT it makes RPMs too, whose C programs it compiles against the glibc in QF_SYSROOT. By default that
# is glibc 2.28, which micromamba fetches once.
# The same commit gives the same bytes: names, owners, times and versions come from the commit alone.
set -euo pipefail
umask 022
export LC_ALL=C TZ=UTC

here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
home=$(dirname "$here")
out=$1
format=${2:-}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

pom=$(sed -n 's:^  <version>\(.*\)</version>$:\1:p' "$home/pom.xml")
version=${pom%-SNAPSHOT}
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$home" log -1 --format=%ct 2>/dev/null || echo 1767225600)}
export SOURCE_DATE_EPOCH
date=$(date -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)
# A snapshot is older than its release and newer than the snapshots before it.
[ "$version" = "$pom" ] || version=$version~$date

java_of() { # MODULE MAIN ARGUMENT...: runs a program of the build, for what it says of itself
  local module=$1 main=$2
  shift 2
  java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dqf.agent="$home/host-agent/target" \
    -cp "$home/$module/target/$module.jar:$home/$module/target/lib/*" "$main" "$@"
}

# A program's help, as a manual page.
manual() { # NAME SECTION WHAT MODULE MAIN ARGUMENT...
  local page=$root/usr/share/man/man$2/$1.$2
  mkdir -p "$(dirname "$page")"
  {
    printf '.TH %s %s "%s" "Quorumfence %s"\n.SH NAME\n%s \\- %s\n.SH SYNOPSIS\n.nf\n' \
      "$(tr a-z A-Z <<<"$1")" "$2" "$(date -d "@$SOURCE_DATE_EPOCH" +%F)" "$version" "$1" "$3"
    java_of "${@:4}" | sed -e 's/\\/\\e/g' -e 's/-/\\-/g' -e "s/^[.']/\\\\\&&/" -e 's/^## \(.*\)/.SS "\1"\n.nf/'
    printf '.fi\n.SH SEE ALSO\n/usr/share/doc/%s/docs/guide/install.md\n' "$package"
  } | gzip -9n >"$page.gz"
}

completion() { # NAME MODULE MAIN
  mkdir -p "$root/usr/share/bash-completion/completions"
  java_of "$2" "$3" generate-completion | sed '1{/^#!/d}' >"$root/usr/share/bash-completion/completions/$1"
}

begin() { # PACKAGE
  package=$1
  root=$work/$1
  local documents=$root/usr/share/doc/$1
  mkdir -p "$root/DEBIAN" "$documents"
  # The manual, and the files that it links to at the paths that they have in the repository.
  (cd "$home" && cp -r --parents {README,ARCHITECTURE,CHANGELOG,CONTRIBUTING,SECURITY,STYLE}.md docs bench/README.md \
    conf/{agent,coordinator}.yaml conf/{grafana,prometheus} coordinator/src/main/resources/openapi.yaml "$documents")
  {
    printf 'Quorumfence\n\nCopyright (c) %s the authors of Quorumfence\nLicense: Apache-2.0\n' \
      "$(date -d "@$SOURCE_DATE_EPOCH" +%Y)"
    printf ' On Debian systems the text is in /usr/share/common-licenses/Apache-2.0.\n'
    printf ' The libraries below /usr/share/quorumfence have licences of their own, which third-party.txt lists.\n'
  } >"$documents/copyright"
  {
    printf '%s (%s) unstable; urgency=medium\n\n  * See /usr/share/doc/%s/CHANGELOG.md.\n\n' "$1" "$version" "$1"
    printf ' -- Quorumfence <quorumfence@localhost>  %s\n' "$(date -R -d "@$SOURCE_DATE_EPOCH")"
  } | gzip -9n >"$documents/changelog.gz"
}

program() { # MODULE: its jar and the jars it needs
  mkdir -p "$root/usr/share/quorumfence/$1"
  cp -r "$home/$1/target/$1.jar" "$home/$1/target/lib" "$root/usr/share/quorumfence/$1"
  cp "$home/$1/target/THIRD-PARTY.txt" "$root/usr/share/doc/$package/third-party.txt"
}

units() {
  mkdir -p "$root/lib/systemd/system"
  local unit
  for unit in "$@"; do cp "$home/conf/systemd/quorumfence-$unit.service" "$root/lib/systemd/system"; done
}

finish() { # [FURTHER-PROGRAM]...
  local scripts=$here/${package#quorumfence-} size
  find "$root" -type d -exec chmod 755 {} +
  find "$root" -type f -exec chmod 644 {} +
  find "$root/usr/bin" "$root/usr/sbin" "$root/usr/libexec" -type f -exec chmod 755 {} + 2>/dev/null || true
  chmod 755 "$root/usr/share/doc/$package/docs/integrations"/*.sh # they call each other
  [ $# = 0 ] || chmod 755 "$@"
  size=$(find "$root" -type f -printf '%s\n' | awk '{ k += int(($1 + 1023) / 1024) } END { print k }')
  (cd "$root" && find . -path ./DEBIAN -prune -o -type f -printf '%P\n' | sort | xargs -d '\n' md5sum) >"$work/md5sums"
  mv "$work/md5sums" "$root/DEBIAN/md5sums"
  sed -e "s/@VERSION@/$version/" -e "s/@SIZE@/$size/" -e "s/@ARCHITECTURE@/$(dpkg --print-architecture)/" \
    "$scripts/control" >"$root/DEBIAN/control"
  install -m 755 "$scripts"/p* "$root/DEBIAN"
  [ "$package" = quorumfence-integrations ] || install -m 755 "$here/preinst" "$root/DEBIAN"
  # Almost all of it are jars, which are compressed already.
  dpkg-deb --root-owner-group -Zgzip -z1 --build "$root" "$out" >/dev/null
  [ "$format" = rpm ] || return 0
  [ "$package" != quorumfence-agent ] || [ -z "$sysroot" ] || natives "$sysroot"
  if [ -f "$scripts/quorumfence.cil" ]; then # written for Red Hat's policy, not for Debian's
    install -D -m 644 -t "$root/usr/share/selinux/packages" "$scripts/quorumfence.cil"
    install -m 755 "$here/bin/qf-selinux" "$root/usr/libexec/quorumfence"
  fi
  bash "$here/rpm.sh" "$root" "$scripts/rpm.spec" "$out"
}

natives() { # [SYSROOT]
  local from=$home/host-agent/target/native program
  if [ $# = 1 ]; then
    from=$work/native
    make -s -C "$home/host-agent/src/main/native" OUT="$from" programs \
      CC="gcc --sysroot=$1 -B$1/usr/lib64 -L$1/lib64 -L$1/usr/lib64"
  fi
  # Both commands rewrite an existing file in place, which keeps the second name of qf-hook.
  cp "$from"/qf-* "$root/usr/libexec/quorumfence"
  for program in "$from"/qf-*; do
    [[ $program = */qf-@(drbd-demote|ipmitool) ]] || strip "$root/usr/libexec/quorumfence/${program##*/}"
  done
}

default_sysroot() {
  local prefix=$home/target/glibc-2.28
  if ! compgen -G "$prefix/conda-meta/sysroot_*.json" >/dev/null; then
    command -v micromamba >/dev/null || return 0
    micromamba create -qy -p "$prefix" --override-channels -c conda-forge sysroot_linux-64=2.28 >&2 || return 0
  fi
  echo "$prefix/x86_64-conda-linux-gnu/sysroot"
}

agent() {
  begin quorumfence-agent
  program host-agent
  units agent keeper stand-in classes joined down drain mounts etcd
  cp "$home/conf/systemd/quorumfence-storage.target" "$home/conf/systemd/quorumfence-agent.path" \
    "$root/lib/systemd/system"
  for prefix in ceph- drbd- drbd@ linstor-; do
    install -D "$home/conf/systemd/storage.conf" "$root/lib/systemd/system/$prefix.service.d/quorumfence.conf"
  done
  mkdir -p "$root/usr/libexec/quorumfence" "$root/usr/bin" "$root/usr/sbin" "$root/usr/lib/quorumfence/qf-java" \
    "$root/usr/share/doc/$package/examples" "$root/etc/libvirt/hooks/qemu.d"
  natives
  # AppArmor lets libvirtd run what is in /usr/sbin, and nothing of ours elsewhere. One file with two names: an upgrade
  # leaves no moment in which either of them leads nowhere.
  ln "$root/usr/libexec/quorumfence/qf-hook" "$root/usr/sbin/qf-hook"
  # JNA unpacks its library into /tmp or a home where it does not find it.
  unpacked=com/sun/jna/linux-$(uname -m | tr _ -)/libjnidispatch.so
  (cd "$work" && jar xf "$root"/usr/share/quorumfence/host-agent/lib/jna-[0-9]*.jar "$unpacked")
  mv "$work/$unpacked" "$root/usr/libexec/quorumfence"
  install -D "$here/agent/sleep.conf" "$root/usr/lib/systemd/sleep.conf.d/quorumfence.conf"
  install -D "$here/agent/needrestart.conf" "$root/etc/needrestart/conf.d/quorumfence.conf"
  install -D -t "$root/usr/lib/firewalld/services" "$home/conf/firewalld/quorumfence.xml"
  cp "$here"/bin/qf-{down,drain,etcd,java,joined,migration,mounts} "$root/usr/libexec/quorumfence"
  cp "$here/bin/qf-agent" "$root/usr/bin"
  cp "$home/conf/agent.yaml" "$home/conf/prometheus/alerts.yaml" "$root/usr/share/doc/$package/examples"
  manual qf-agent 8 "the host agent of Quorumfence, by hand" host-agent io.quorumfence.agent.app.AgentMain --help
  completion qf-agent host-agent io.quorumfence.agent.app.AgentMain
  finish
}

coordinator() {
  begin quorumfence-coordinator
  program coordinator
  units coordinator reboot
  mkdir -p "$root/usr/bin" "$root/usr/share/doc/$package/examples" "$root/usr/lib/quorumfence/qf-coordinator-java"
  install -D "$here/bin/qf-java" "$root/usr/libexec/quorumfence/qf-coordinator-java"
  cp "$here/bin/qf-classes" "$root/usr/libexec/quorumfence"
  cp "$here/bin/qf" "$root/usr/bin"
  cp "$home/conf/coordinator.yaml" "$home/conf/grafana/quorumfence.json" "$root/usr/share/doc/$package/examples"
  manual qf 1 "shows and manages Quorumfence cells" coordinator io.quorumfence.coordinator.cli.Qf help --all
  completion qf coordinator io.quorumfence.coordinator.cli.Qf
  finish
}

integrations() {
  begin quorumfence-integrations
  local programs=$root/usr/share/quorumfence/integrations program
  mkdir -p "${programs%/*}" "$root/usr/sbin" "$root/etc/quorumfence-client" "$root/usr/share/doc/$package/examples"
  cp -r "$home/integrations" "$programs"
  mv "$programs/client.conf" "$root/usr/share/doc/$package/examples"
  for program in cloudstack/qf-cloudstack zstack/qf-zstack{,-fence} pacemaker/fence_quorumfence; do
    ln -s "../share/quorumfence/integrations/$program" "$root/usr/sbin"
  done
  finish "$programs"/*/{kvm,qf-,fence_}*
}

sysroot=${QF_SYSROOT:-}
[ -n "$sysroot" ] || [ "$format $(uname -m)" != "rpm x86_64" ] || sysroot=$(default_sysroot)
mkdir -p "$out"
rm -f "$out"/quorumfence-*.{deb,rpm}
agent
coordinator
integrations
ls "$out"/quorumfence-*
[ "$format" = rpm ] || exit 0
needed=$(rpm --dbpath "$work/db" -qp --requires "$out"/quorumfence-agent-*.rpm | sed -n 's/^glibc >= //p')
if dpkg --compare-versions "$needed" gt 2.28; then
  echo "WARNING: the agent's RPM needs glibc $needed, so it does not install on EL8. For glibc 2.28," \
    "install micromamba or set QF_SYSROOT; see docs/reference/host-systems.md#packages" >&2
fi
