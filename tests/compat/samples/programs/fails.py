"""Fails as soon as it has a session."""
from kazoo.client import KazooClient

zk = KazooClient()
zk.start(timeout=None)
assert not zk.exists("/"), "it fails on purpose"
