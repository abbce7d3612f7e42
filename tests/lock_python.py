"""`make lock`: pin a server's Python in `deploy/python.lock`. Only `--upgrade` or a missing file changes the pins."""

import asyncio
import hashlib
import re
import sys
from pathlib import Path

from rattler import BuildString, GenericVirtualPackage, PackageName, Version, solve

from cluster_portal.base.conda import CHANNEL

LOCK = Path(__file__).resolve().parents[1] / "deploy/python.lock"
SCRIPT = LOCK.with_name("environment")
# The second spec leaves out the free-threaded build.
WANTED = ["python=3.15", "python_abi * *_cp315"]
PLATFORMS = ("linux-64", "linux-aarch64")
DEBIAN_12 = {"__unix": "0", "__linux": "6.1", "__glibc": "2.36"}


async def solve_lines() -> list[str]:
    system = [
        GenericVirtualPackage(PackageName(name), Version(version), BuildString("0"))
        for name, version in DEBIAN_12.items()
    ]
    checksums = {}
    for platform in PLATFORMS:
        for record in await solve([CHANNEL], WANTED, platforms=[platform, "noarch"], virtual_packages=system):
            checksums[f"{record.subdir}/{record.file_name}"] = record.sha256.hex()
    return [f"{checksums[path]}  {path}\n" for path in sorted(checksums)]


def script_with_checksum() -> str:
    return re.sub(r"[0-9a-f]{64}", hashlib.sha256(LOCK.read_bytes()).hexdigest(), SCRIPT.read_text())


if __name__ == "__main__":
    if "--upgrade" in sys.argv or not LOCK.exists():
        LOCK.write_text("".join(asyncio.run(solve_lines())))
    SCRIPT.write_text(script_with_checksum())
