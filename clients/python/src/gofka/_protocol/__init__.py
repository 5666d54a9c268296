"""Kafka's messages, generated from the declarations in protocol/src/kafka; one module per API."""
