"""Install conda-forge's programs: `python -P conda.py FOLDER SPEC…`, or `python -P conda.py FOLDER --lock FILE`.

The folder cannot be moved afterwards. A failure ends with status 1, and with its cause on the standard error stream.
A server runs this file on Debian's Python, so it imports nothing but py-rattler and the standard library.
"""

import asyncio
import sys
from argparse import ArgumentParser
from pathlib import Path
from tempfile import TemporaryDirectory

import rattler
from rattler.exceptions import GatewayError, InstallerError, SolverError
from rattler.networking.middleware import RetryMiddleware

CHANNEL = rattler.Channel("conda-forge")
# This limit covers the whole download of a package, however well it is going.
DOWNLOAD_SECONDS = 600


async def install(folder: Path, specs: list[str], lock: Path | None) -> None:
    # The default client would read the user's key ring and .netrc.
    client = rattler.Client([RetryMiddleware()], timeout=DOWNLOAD_SECONDS)
    folder.mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory(dir=folder) as downloads:
        if lock:
            records = read_lock(lock)
        else:
            gateway = rattler.Gateway(cache_dir=Path(downloads), client=client)
            records = await rattler.solve([CHANNEL], specs, gateway, virtual_packages=rattler.VirtualPackage.detect())
        await rattler.install(records, folder, Path(downloads), client=client, show_progress=sys.stdout.isatty())


def read_lock(lock: Path) -> list[rattler.RepoDataRecord]:
    """Return this platform's packages from a file with lines of a SHA-256 and a path within the channel."""
    platform = str(rattler.Subdir.current())
    records = []
    for line in lock.read_text().splitlines():
        checksum, path = line.split()
        subdir, file = path.split("/")
        if subdir in (platform, "noarch"):
            name, version, build = file.removesuffix(".conda").rsplit("-", 2)
            package = rattler.PackageRecord(
                name, version, rattler.BuildString(build), 0, subdir, sha256=bytes.fromhex(checksum)
            )
            records.append(rattler.RepoDataRecord(package, file, f"{CHANNEL.base_url}{path}", CHANNEL.base_url))
    if not any(record.subdir == platform for record in records):
        sys.exit(f"The portal has no Python for this kind of processor ({platform}). Use x86-64 or 64-bit Arm.")
    return records


if __name__ == "__main__":
    parser = ArgumentParser()
    parser.add_argument("folder", type=Path)
    parser.add_argument("specs", nargs="*")
    parser.add_argument("--lock", type=Path)
    options = parser.parse_args()
    try:
        asyncio.run(install(options.folder.absolute(), options.specs, options.lock))
    except (GatewayError, InstallerError, SolverError, OSError) as error:
        # rattler lists a chain of causes, and the last one says what is wrong.
        cause = str(error).rpartition("Caused by: ")[2].strip()
        sys.exit(f"The download from conda-forge failed: {cause}")
    except KeyboardInterrupt:
        sys.exit(130)
