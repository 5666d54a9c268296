"""Sends requests to a group's current coordinator."""

from __future__ import annotations

from typing import Any, Optional, Type, TypeVar

from ..._errors import BrokerConnectionError, ClientTimeoutError
from ..client import GROUP, Client
from ..codes import COORDINATOR_MOVED
from ..message import Message, Request

R = TypeVar("R", bound=Message)


class CoordinatorLink:
    def __init__(self, client: Client, group_id: str) -> None:
        self.client = client
        self.group_id = group_id

    async def ask(
        self,
        request: Request[R],
        timeout_s: Optional[float] = None,
        lane: str = "coordinator",
        **how: Any,
    ) -> R:
        """Send a request and return the response without checking its error code.

        :raises GofkaError: if there is no response. The next request looks up the coordinator again.
        """
        node_id = await self.client.coordinator(self.group_id, GROUP)
        try:
            return await self.client.ask(node_id, request, lane=lane, timeout_s=timeout_s, **how)
        except (BrokerConnectionError, ClientTimeoutError):
            self.forget()
            raise

    async def version(self, request: Type[Request[Any]]) -> int:
        """Return the API version that :meth:`ask` would use."""
        return await self.client.version(
            await self.client.coordinator(self.group_id, GROUP), request, lane="coordinator"
        )

    def check_moved(self, code: int) -> None:
        """Forget the coordinator if this error code says that it has moved."""
        if code in COORDINATOR_MOVED:
            self.forget()

    def forget(self) -> None:
        self.client.forget_coordinator(self.group_id, GROUP)
