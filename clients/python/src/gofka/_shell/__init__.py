"""The two shells that give the core sockets and a clock: a background thread and an asyncio event loop."""
