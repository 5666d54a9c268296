"""Generated code and docs are up to date."""

import subprocess
import sys
from pathlib import Path

import pytest

TOOLS = Path(__file__).resolve().parents[2] / "tools"


@pytest.mark.parametrize("tool", ["twins.py", "asyncio_methods.py", "reference.py"])
def test_generated_files_are_up_to_date(tool):
    done = subprocess.run([sys.executable, str(TOOLS / tool), "--check"], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
