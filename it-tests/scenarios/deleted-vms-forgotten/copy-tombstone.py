"""Gives the catalog 1,500 more deleted VMs, as months of uptime would."""
from pathlib import Path

OLD = "fd000000-0000-4000-8000-000000000000"

model = next(Path("/var/lib/quorumfence/vm-catalog").glob(f"*/vm-{OLD}.json"))
text = model.read_text()
for number in range(1, 1501):
    uuid = f"{OLD[:-4]}{number:04}"
    model.with_name(f"vm-{uuid}.json").write_text(text.replace(OLD, uuid))
