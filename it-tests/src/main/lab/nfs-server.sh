#!/usr/bin/env bash
# An NFSv4 server with a lease of 60 s, which exports DISKS as /vm until it is killed.
#
#   nfs-server.sh DIR ADDRESS DISKS
set -euo pipefail
dir=$1 address=$2 disks=$3
mkdir -p "$dir"
cat >"$dir/ganesha.conf" <<END
NFS_CORE_PARAM { Bind_addr=$address; Protocols=4; Enable_NLM=false; Enable_RQUOTA=false; }
NFSV4 { Graceless=true; Lease_Lifetime=60; Only_Numeric_Owners=true; RecoveryRoot="$dir"; }
EXPORT { Export_Id=1; Path="$disks"; Pseudo=/vm; Access_Type=RW; Squash=None; SecType=sys; FSAL { Name=VFS; } }
END
export DBUS_SYSTEM_BUS_ADDRESS=unix:path=$dir/no-bus # keeps it off this machine's system bus
exec ganesha.nfsd -F -f "$dir/ganesha.conf" -L "$dir/ganesha.log" -p "$dir/ganesha.pid"
