"""Generates the derived files before a build, so that pip can install from a checkout or a git URL."""

import runpy
from pathlib import Path

from setuptools import setup

# A source distribution has the generated files instead of the script.
if Path("generate.py").exists():
    runpy.run_path("generate.py", run_name="__main__")
setup()
