"""digest_md5.py -- A client's side of SASL's DIGEST-MD5 (RFC 2831), as ZooKeeper's clients speak it."""
import hashlib
import re


def _hex(*parts):
    return hashlib.md5(b":".join(parts)).hexdigest().encode()


def _narrow(text):
    """As RFC 2831 hashes it: in ISO 8859-1 if that has all its letters."""
    try:
        return text.encode("latin-1")
    except UnicodeEncodeError:
        return text.encode()


# Responses of a client that knows the password, but says something else in one directive, and whether Apache takes them. None omits it.
VARIANTS = [
    ({"digest-uri": b"ZooKeeper/ZK-SASL-MD5"}, True),
    ({"cnonce": b"x,digest-uri=imap/x"}, True),
    ({"authzid": b"bob"}, True),
    ({"digest-uri": b"imap/x"}, False),
    ({"digest-uri": b"imap/zk-sasl-md5"}, False),
    ({"digest-uri": b"zookeeper/localhost"}, False),
    ({"digest-uri": b"zookeeper/zk-sasl-md5/more"}, False),
    ({"realm": b"other"}, False),
    ({"realm": None}, False),
    ({"nonce": b"b3RoZXI="}, False),
    ({"nc": b"00000002"}, False),
    ({"qop": b"auth-int"}, False),
    ({"charset": b"latin1"}, False),
]


def respond(challenge, user, password, changes=None):
    """The token that answers the server's first one, and the one that the server has to end with."""
    said = dict(re.findall(rb'([\w-]+)="?([^",]+)', challenge))
    own = {"charset": b"utf-8", "username": user.encode(), "realm": said[b"realm"], "nonce": said[b"nonce"], "nc": b"00000001",
           "cnonce": b"Y25vbmNl", "digest-uri": b"zookeeper/zk-sasl-md5", "qop": b"auth", **(changes or {})}
    known = hashlib.md5(b":".join((_narrow(user), said[b"realm"], _narrow(password)))).digest()
    secret = _hex(known, own["nonce"], own["cnonce"], *([own["authzid"]] if "authzid" in own else []))

    def proof(method):
        return _hex(secret, own["nonce"], own["nc"], own["cnonce"], own["qop"] or b"auth", _hex(method, own["digest-uri"]))

    own["response"] = proof(b"AUTHENTICATE")
    bare = ("charset", "nc", "qop", "response")
    token = b",".join((b"%s=%s" if name in bare else b'%s="%s"') % (name.encode(), value) for name, value in own.items() if value is not None)
    return token, b"rspauth=" + proof(b"")
