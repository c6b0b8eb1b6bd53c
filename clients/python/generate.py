#!/usr/bin/env python3
"""Writes the files that derive from the API and from mq's version. Needs grpcio-tools, or protoc 3.20 or newer."""

import re
import shutil
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

PROJECT = Path(__file__).resolve().parent
CHECKOUT, PACKAGE = PROJECT.parent.parent, PROJECT / "mq_client"


def protoc(*arguments: str) -> None:
    """Tries each compiler, because either can be too old."""
    compilers = [[sys.executable, "-m", "grpc_tools.protoc"]] if find_spec("grpc_tools") else []
    compilers += [["protoc"]] if shutil.which("protoc") else []
    if not any(subprocess.call([*compiler, *arguments], cwd=CHECKOUT) == 0 for compiler in compilers):
        sys.exit("cannot compile mq.proto; use a whole checkout, and install grpcio-tools or protoc 3.20 or newer")


def main() -> None:
    protoc(
        "-Iproto", "-Ipackaging/client-libraries", "--include_imports",
        f"--descriptor_set_out={PACKAGE / 'descriptors.binpb'}", "mq.proto", "status.proto",
    )
    protoc("-Iproto", f"--pyi_out={PACKAGE}", "mq.proto")
    stubs = (PACKAGE / "mq_pb2.pyi").replace(PACKAGE / "_proto.pyi")
    stubs.write_bytes(b"# mypy: ignore-errors\n" + stubs.read_bytes())

    version = re.findall(r"(?m)^  <version>(.*)</version>", (CHECKOUT / "pom.xml").read_text("utf-8"))[0]
    (PACKAGE / "_version.py").write_text(f'VERSION = "{version.replace("-SNAPSHOT", ".dev0")}"\n')
    shutil.copy(CHECKOUT / "LICENSE", PROJECT)


if __name__ == "__main__":
    main()
