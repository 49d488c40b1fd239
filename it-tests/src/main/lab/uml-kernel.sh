#!/bin/bash
# Prints the directory of Debian's User Mode Linux, with usr/bin/linux.uml and lib/modules. The first run fetches it.
# Such a kernel runs as an ordinary process, so it needs neither KVM nor any module of this machine.
#
#   uml-kernel.sh SUITE     bookworm has Linux 6.1
set -euo pipefail
suite=$1 cache=/var/tmp/qf-systemd
kernel=$cache/kernel-$suite

fetch() {
    local mirror package loader version apt=(apt-get -qq -o APT::Sandbox::User=root)
    # shellcheck disable=SC2016 # apt's variable
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
    rm -rf "$kernel"
    mkdir -p "$kernel"/apt/{lists/partial,none}
    cd "$kernel/apt"
    : >status
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >list
    "${apt[@]}" download patchelf
    apt+=(-o "Dir::Etc::SourceList=$PWD/list" -o "Dir::Etc::SourceParts=$PWD/none" -o "Dir::Cache=$PWD"
        -o "Dir::State::Lists=$PWD/lists" -o "Dir::State::status=$PWD/status")
    "${apt[@]}" update
    "${apt[@]}" download user-mode-linux libc6
    for package in *.deb; do dpkg-deb -x "$package" "$kernel"; done
    cd "$kernel"
    # The kernel needs its own suite's libc, and it executes itself again, so the loader must be named in its file.
    loader=$(find "$kernel" -type f -name ld-linux-x86-64.so.2)
    usr/bin/patchelf --set-interpreter "$loader" --set-rpath "${loader%/*}" usr/bin/linux.uml
    mkdir -p lib
    mv usr/lib/uml/modules lib
    for version in lib/modules/*; do depmod --basedir "$kernel" "${version##*/}"; done
    rm -rf apt
    touch complete
}

mkdir -p "$cache"
exec 9>"$kernel.lock"
flock 9
[ -e "$kernel/complete" ] || fetch >&2 </dev/null
echo "$kernel"
