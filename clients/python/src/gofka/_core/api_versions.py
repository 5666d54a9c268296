"""Discovers which API versions a broker supports. connection.py runs this first on every connection."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .connection import Connection

_UNSUPPORTED_VERSION = 35


async def learn_versions(connection: Connection) -> None:
    """Send ApiVersions, falling back to an older version if needed, and store the result on the connection."""
    from .. import __version__
    from .._protocol.api_versions import ApiVersionsRequest

    version = ApiVersionsRequest.versions[1]
    while True:
        request = ApiVersionsRequest("gofka-python", __version__)
        answer = await connection.ask_now(request, version)
        if answer.error_code != _UNSUPPORTED_VERSION or version == 0:
            break
        theirs = {key.api_key: key.max_version for key in answer.api_keys}
        version = max(0, min(version - 1, theirs.get(ApiVersionsRequest.api_key, 0)))
    if answer.error_code:
        from ..errors import for_code

        raise for_code(answer.error_code, f"{connection.name}: ApiVersions")
    connection.versions = {
        key.api_key: (key.min_version, key.max_version) for key in answer.api_keys
    }
    connection.features = {
        feature.name: feature.max_version_level for feature in answer.finalized_features
    }
