"""Consumer groups: classic and KIP-848 membership, assignors and offsets."""
