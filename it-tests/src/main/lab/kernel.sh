# Sourced by the scripts that make boot images: Debian kernels, from the distribution's packages, unpacked and not
# installed. They are kept in the user's cache. Wants a function `die`.
CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/quorumfence

# Prints the directory that holds `vmlinuz` and the modules found under the given paths of the package.
debian_kernel() { # KIND (a folder of the cache) META-PACKAGE PATH...
    local cache=$CACHE/$1 meta=$2 package kernel
    shift 2
    mkdir -p "$cache"
    package=$(LC_ALL=C apt-cache depends "$meta" 2>/dev/null | awk '/Depends: linux-image-/{print $2; exit}')
    # Without package lists, any kernel that an earlier run fetched serves as well.
    kernel=$cache/${package:-none}
    if [ -z "$package" ]; then
        kernel=$(find "$cache" -mindepth 1 -maxdepth 1 -name 'linux-image-*' | sort | tail -n 1)
    fi
    [ -n "$kernel" ] || die "no package $meta is known here; run apt-get update"
    [ -d "$kernel" ] || fetch_kernel "$package" "$kernel" "$@"
    echo "$kernel"
}

fetch_kernel() { # PACKAGE DIR PATH...
    local package=$1 dir=$2 work
    shift 2
    work=$(mktemp -d "$(dirname "$dir")/unpack.XXXXXX")
    (cd "$work" && apt-get -qq -o APT::Sandbox::User=root download "$package" >/dev/null 2>"$work/why") || {
        cat "$work/why" >&2
        rm -rf "$work"
        die "cannot download $package; the lab's VMs need a kernel once, then it is kept in $CACHE"
    }
    # tar fails for a driver that is built in. in_order tells that from one that is missing.
    dpkg-deb --fsys-tarfile "$work"/*.deb |
        LC_ALL=C tar -x -C "$work" --wildcards './boot/vmlinuz-*' '*/modules.builtin' "$@" 2>"$work/why" || true
    if grep -v -e 'Not found in archive' -e 'Exiting with failure' "$work/why" >&2; then
        rm -rf "$work"
        die "cannot unpack $package"
    fi
    mkdir "$work/kernel"
    mv "$work"/boot/vmlinuz-* "$work/kernel/vmlinuz"
    find "$work" -path "$work/kernel" -prune -o \( -name '*.ko*' -o -name modules.builtin \) \
        -exec mv -t "$work/kernel" {} +
    find "$work/kernel" -name '*.ko.xz' -exec xz -d {} +
    mv -T "$work/kernel" "$dir" 2>/dev/null || true # somebody else may have been faster
    rm -rf "$work"
}

# Prints the modules in the order in which they must be loaded, without those that are built in.
in_order() { # DIR MODULE...
    local dir=$1 module
    shift
    for module in "$@"; do
        if grep -qsF "/$module.ko" "$dir/modules.builtin"; then continue; fi
        # shellcheck disable=SC2046
        in_order "$dir" $(modinfo -F depends "$dir/$module.ko" | tr , ' ')
        echo "$module"
    done
}

little_endian() { od -An -t u4 -j "$2" -N 4 "$1" | tr -d ' '; }

# The kernel proper out of its self-extracting file: an emulated processor takes ten seconds and more to unpack it.
unpack_kernel() { # VMLINUZ VMLINUX
    local sectors
    sectors=$(od -An -t u1 -j 497 -N 1 "$1" | tr -d ' ')
    dd if="$1" bs=1M iflag=skip_bytes,count_bytes skip=$(((sectors + 1) * 512 + $(little_endian "$1" 584))) \
        count=$(($(little_endian "$1" 588) - 4)) status=none >"$2.packed"
    xz -dc <"$2.packed" >"$2.new" 2>/dev/null || lz4 -qd <"$2.packed" >"$2.new" 2>/dev/null ||
        zstd -qdc <"$2.packed" >"$2.new" || die "cannot unpack $1"
    rm "$2.packed"
    mv "$2.new" "$2"
}
