"""The malformed writes to which ZooKeeper 3.9 gives no zxid of their own.  zksim gives them one on purpose, as 3.8 does (docs/reference/differences.md),
so all later zxids would differ.  The differential test leaves exactly these requests out for 3.9."""
import dataclasses

import wire
from generator import Send
from wire import Malformed, Reader

CREATE = (Reader.text, Reader.octets, Reader.acl, Reader.int32)
CREATES = {"create": CREATE, "create2": CREATE, "createContainer": CREATE}
WRITES = {**CREATES, "createTTL": (*CREATE, Reader.int64), "delete": (Reader.text, Reader.int32), "setData": (Reader.text, Reader.octets, Reader.int32)}
ALONE = {**WRITES, "setACL": (Reader.text, Reader.acl, Reader.int32)}
IN_MULTI = {**WRITES, "check": (Reader.text, Reader.int32)}
MODES, TTL_MODES = range(7), (5, 6)  # a create's flags


def lacks_acl(multi):
    """Whether a create without an ACL is the first thing that is wrong with it.  Any other mistake in a multi does get a zxid."""
    while True:
        name, is_end, _ = wire.NAMES.get(multi.int32()), multi.boolean(), multi.int32()
        if is_end or name not in IN_MULTI:
            return False
        fields = [read(multi) for read in IN_MULTI[name]]
        if name in CREATES:
            _, _, acl, flags = fields
            if acl is None or flags not in MODES or flags in TTL_MODES:
                return acl is None and flags in MODES


def gets_no_zxid(request):
    name = wire.NAMES.get(request.opcode)
    try:
        if name == "multi":
            return lacks_acl(Reader(request.body[0]))
        if name in ALONE:
            body = Reader(request.body[0])
            for read in ALONE[name]:
                read(body)
    except Malformed:
        return name != "multi"
    return False


def leave_out(steps):
    """Returns the steps without such requests, and how many there were."""
    kept, count = [], 0
    for step in steps:
        if isinstance(step, Send):
            requests = [request for request in step.requests if not gets_no_zxid(request)]
            count += len(step.requests) - len(requests)
            step = dataclasses.replace(step, requests=requests)
        kept.append(step)
    return kept, count
