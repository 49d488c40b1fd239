#!/usr/bin/env bash
# Inside a box: whether a running VM is still the machine that it was. The notes are on the shared storage.
#
#   vm-facts.sh record [VM...]   notes its images, their contents, its UEFI boot entries and its TPM's endorsement key
#   vm-facts.sh check [VM...]    fails if something noted is no longer so
#
# Without names, it takes every VM that runs on this host.
set -euo pipefail
shopt -s inherit_errexit
NOTES=/qf/vm/facts
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

die() { echo "vm-facts: $*" >&2; exit 1; }
checksum() { sha256sum | cut -c1-16; }

# The paths are libvirt's word; that qemu has them open is the kernel's.
opened() { # VM FILE
    grep -Fxq "$2" "$work/open" || die "the qemu of $1 does not have $2 open"
}

# A writable disk's chain, top first, with a checksum of each backing file, and one of what the guest reads. That
# leaves out the blocks in which qf-guest writes its counter.
disk() { # VM TARGET
    local node="/domain/devices/disk[target/@dev='$2']" file pool chain backing
    file=$(xmllint --xpath "string($node/source/@file)" "$work/xml")
    pool=$(xmllint --xpath "string($node/source/@pool)" "$work/xml")
    if [ -n "$pool" ]; then
        file=$(virsh vol-path --pool "$pool" "$(xmllint --xpath "string($node/source/@volume)" "$work/xml")")
    fi
    opened "$1" "$file"
    qemu-img info -U --backing-chain --output=json "$file" >"$work/chain"
    chain=$file
    while read -r backing; do
        opened "$1" "$backing"
        chain+=" on $backing ($(checksum <"$backing"))"
    done < <(jq -r '.[1:][].filename' "$work/chain")
    if [ "$(jq -r '.[0].format' "$work/chain")" = luks ]; then
        cp "$file" "$work/contents"
    else
        qemu-img convert -U -O raw "$file" "$work/contents"
    fi
    perl -i -pe 'BEGIN { $/ = \4096 } $_ = "\0" x 4096 if /^QFGUEST1/' "$work/contents"
    echo "$2 is $chain and reads $(checksum <"$work/contents")"
}

boot_entries() { # VM
    local file
    file=$(xmllint --xpath 'string(/domain/os/nvram)' "$work/xml")
    [ -n "$file" ] || return 0
    opened "$1" "$file"
    # Descriptions are in UTF-16.
    perl -0777 -ne 'print "boot entry: ", $1 =~ tr/\0//dr, "\n" while /(q\0f\0-\0e(?:\0[\w-])+)/g' "$file" | sort -u
}

# qemu holds the only connection to the VM's swtpm, so a second swtpm answers TPM2_ReadPublic from a copy of the state.
endorsement_key() { # VM
    local state
    [ "$(xmllint --xpath 'count(//tpm)' "$work/xml")" != 0 ] || return 0
    state=$(pgrep -ax swtpm | grep -o "dir=[^,]*/$(virsh domuuid "$1")/[^, ]*") || die "$1 has no swtpm"
    rm -rf "$work/tpm"
    cp -r "${state#dir=}" "$work/tpm"
    swtpm socket --tpm2 --daemon --terminate --tpmstate "dir=$work/tpm" --flags not-need-init,startup-clear \
        --server "type=unixio,path=$work/tpm/socket"
    perl -MIO::Socket::UNIX -e '
        my $tpm = IO::Socket::UNIX->new($ARGV[0]) or die "no swtpm: $!\n";
        syswrite($tpm, pack("nNNN", 0x8001, 14, 0x173, 0x81010001));
        sysread($tpm, my $answer, 4096);
        length($answer) > 256 && unpack("x6N", $answer) == 0 or die "the TPM has no endorsement key\n";
        print $answer' "$work/tpm/socket" >"$work/key"
    echo "endorsement key: $(checksum <"$work/key")"
}

facts() { # VM
    local target
    virsh dumpxml "$1" >"$work/xml"
    find "/proc/$(cat "/run/libvirt/qemu/$1.pid")/fd" -ignore_readdir_race -type l -printf '%l\n' >"$work/open"
    for target in $(xmllint --xpath "//disk[@device='disk'][not(readonly)]/target/@dev" "$work/xml" | cut -d'"' -f2); do
        disk "$1" "$target"
    done
    boot_entries "$1"
    endorsement_key "$1"
}

verb=${1:-}
[ "$verb" = record ] || [ "$verb" = check ] || die "usage: vm-facts.sh record|check [VM...]"
shift
vms=("$@")
[ $# != 0 ] || mapfile -t vms < <(virsh list --name | grep .)
mkdir -p "$NOTES"
changed=0
for vm in "${vms[@]}"; do
    now=$(facts "$vm")
    echo "$vm: $now"
    if [ "$verb" = record ]; then
        echo "$now" >"$NOTES/$vm"
    elif [ ! -s "$NOTES/$vm" ]; then
        die "nothing was recorded of $vm"
    elif lost=$(grep -Fxv "$now" "$NOTES/$vm"); then
        echo "$vm has changed; it had: $lost" >&2
        changed=1
    fi
done
exit $changed
