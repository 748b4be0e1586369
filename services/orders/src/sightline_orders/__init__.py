"""The orders service: idempotent orders with a transactional outbox."""
