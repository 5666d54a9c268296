"""The package's exports, help text and metadata."""

from __future__ import annotations

import pydoc
from pathlib import Path
from typing import Dict

import pytest

import gofka

ROOT = Path(__file__).parents[2]


@pytest.mark.parametrize("package", ["gofka", "gofka.aio"])
def test_star_import_includes_the_client_classes(package: str) -> None:
    names: Dict[str, object] = {}
    exec(f"from {package} import *", names)
    assert {"Producer", "Consumer", "Admin"} <= names.keys()


def test_help_shows_the_classes_with_their_options() -> None:
    text = pydoc.plain(pydoc.render_doc(gofka))
    for name in ("class Producer", "class Consumer", "class Admin", "bootstrap_servers"):
        assert name in text


def test_license_is_declared_and_packaged() -> None:
    project = (ROOT / "pyproject.toml").read_text()
    assert 'license = "Apache-2.0"' in project
    assert 'license-files = ["LICENSE"]' in project
    assert (ROOT / "LICENSE").read_text() == (ROOT.parents[1] / "LICENSE").read_text()
