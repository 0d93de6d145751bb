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


def respond(challenge, user, password):
    """The token that answers the server's first one, and the one that the server has to end with."""
    said = dict(re.findall(rb'([\w-]+)="?([^",]+)', challenge))
    realm, nonce, cnonce, uri = said[b"realm"], said[b"nonce"], b"Y25vbmNl", b"zookeeper/zk-sasl-md5"
    secret = _hex(hashlib.md5(b":".join((_narrow(user), realm, _narrow(password)))).digest(), nonce, cnonce)

    def proof(method):
        return _hex(secret, nonce, b"00000001", cnonce, b"auth", _hex(method, uri))

    token = b'charset=utf-8,username="%s",realm="%s",nonce="%s",nc=00000001,cnonce="%s",digest-uri="%s",response=%s,qop=auth' % (
        user.encode(), realm, nonce, cnonce, uri, proof(b"AUTHENTICATE"))
    return token, b"rspauth=" + proof(b"")
