"""Synthetic: a client whose writes are not whole requests.  Its argument is large, split or joined."""
import socket
import struct
import sys
import time

from kazoo.client import KazooClient

HANDSHAKE = struct.pack(">iiqiqi16s?", 45, 0, 0, 10000, 0, 16, b"", False)
PINGS = 3 * struct.pack(">iii", 8, -2, 11)

time.sleep(3)
if sys.argv[1] == "large":
    client = KazooClient()
    client.start()
    client.create("/big", b"x" * 3000000)
    assert len(client.get("/big")[0]) == 3000000
else:
    connection = socket.create_connection(("127.0.0.1", 2181))
    connection.sendall(HANDSHAKE)
    connection.recv(41, socket.MSG_WAITALL)
    size = 5 if sys.argv[1] == "split" else len(PINGS)
    for at in range(0, len(PINGS), size):
        connection.sendall(PINGS[at:at + size])
    assert len(connection.recv(60, socket.MSG_WAITALL)) == 60
time.sleep(60)
