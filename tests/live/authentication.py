#!/usr/bin/env python3
"""tests/live/authentication.py ZKSIM [NAME...]: clients of `zksim serve` that prove who they are, or fail to.

tests/apache/sasl.py and x509.py compare the same with Apache's servers.
"""
import os
import sqlite3
import ssl
import struct
import subprocess
import sys
import tempfile

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
import client_certificates
import digest_md5
import serve
from serve import CREATE, GET, PATIENCE, ZKSIM, Client, Ensemble, check, frame, text

AUTH, SASL = 100, 102
NOAUTH, INVALIDACL, AUTHFAILED, NOT_AUTHENTICATED = -102, -114, -115, -124
ANN, BOB = "ann's secret", "bob's secret"
JAAS = """Server {
    org.apache.zookeeper.server.auth.DigestLoginModule required user_ann="%s" user_bob="%s";
};
""" % (ANN, BOB)


def users(folder, content=JAAS):
    path = os.path.join(folder, "jaas.conf")
    with open(path, "w", encoding="utf-8") as file:
        file.write(content)
    return path


def authenticate(client, user, password, changes=None):
    """The error, 0 for none."""
    _, challenge = client.do(SASL, text(b""))
    token, end = digest_md5.respond(challenge[4:], user, password, changes)
    error, body = client.do(SASL, text(token))
    check(error != 0 or body[4:] == end, "the server proves that it knows the password, too")
    return error


def create(client, path, scheme, who):
    acl = struct.pack(">ii", 1, 31) + text(scheme) + text(who)
    return client.do(CREATE, text(path) + text(b"x") + acl + struct.pack(">i", 0))[0]


def test_who_knows_the_password_is_that_user():
    with tempfile.TemporaryDirectory() as folder:
        history = os.path.join(folder, "h.db")
        ensemble = Ensemble("--jaas", users(folder), "--history", history, "--record", "messages")
        ann, bob, nobody = (Client(address) for address in ensemble.addresses)
        check(authenticate(ann, "ann", ANN) == 0 and authenticate(bob, "bob", BOB) == 0, "both are who they say")
        check(create(ann, "/a", "sasl", "ann") == 0 and create(ann, "/both", "auth", "") == 0, "she protects what is hers")
        bob.do(serve.SYNC, text("/"))
        nobody.do(serve.SYNC, text("/"))
        check(ann.get("/a") == b"x" and bob.get("/a") == nobody.get("/a") == bob.get("/both") == NOAUTH, "others may not read it")
        check(create(ann, "/b", "sasl", "a@b@c") == INVALIDACL, "no such name exists")
        out, err = ensemble.end()
        with sqlite3.connect(history) as rows:
            known = rows.execute("SELECT n.name LIKE 'client-1 %', scheme, i.name FROM identities i JOIN nodes n ON n.id = client").fetchall()
        check(known == [(1, "sasl", "ann"), (0, "sasl", "bob")], "who is who: %s" % known)
        with open(history, "rb") as file:
            said = file.read() + out.encode() + err.encode()
        check(ANN.encode() not in said and BOB.encode() not in said and b"rspauth" not in said and b"cnonce" not in said, "no secret is kept")


def test_tokens_come_in_pieces():
    with tempfile.TemporaryDirectory() as folder:
        ensemble = Ensemble("--jaas", users(folder))
        client = Client(ensemble.addresses[0])
        _, challenge = client.do(SASL, text(b""))
        token, _ = digest_md5.respond(challenge[4:], "ann", ANN)
        for octet in frame(struct.pack(">ii", 7, SASL) + text(token)) + frame(struct.pack(">ii", 8, GET) + text("/") + b"\0"):
            client.socket.sendall(bytes([octet]))
        check([client.answer()[:2] for _ in range(2)] == [(7, 0), (8, 0)], "two answers")
        ensemble.end()


def test_who_does_not_know_it_loses_the_connection():
    with tempfile.TemporaryDirectory() as folder:
        ensemble = Ensemble("--jaas", users(folder))
        for user, password in (("ann", BOB), ("eve", ANN), ("ann", "")):
            client = Client(ensemble.addresses[0])
            check(authenticate(client, user, password) == AUTHFAILED and client.is_gone(), "%s gets in" % user)
            line = ensemble.await_log("failed to authenticate by SASL")
            check("secret" not in line, line)
        forged = Client(ensemble.addresses[0])
        made_up = struct.pack(">i", 1) + text(b"") + text(b"ann")  # what a server is told of a token that proved something
        forged.do(SASL, text(b""))
        check(forged.do(SASL, text(made_up))[0] == AUTHFAILED and forged.is_gone(), "a client cannot say what came of its token")
        ensemble.end()


def test_a_response_must_be_meant_for_this_server():
    with tempfile.TemporaryDirectory() as folder:
        ensemble = Ensemble("--jaas", users(folder))
        for changes, is_taken in digest_md5.VARIANTS:
            error = authenticate(Client(ensemble.addresses[0]), "ann", ANN, changes)
            check(error == (0 if is_taken else AUTHFAILED), "%s gives %d" % (changes, error))
        ensemble.end()


def test_everybody_has_to():
    with tempfile.TemporaryDirectory() as folder:
        ensemble = Ensemble("--jaas", users(folder), "--require-auth", "sasl")
        stranger, ann, liar = (Client(ensemble.addresses[0]) for _ in range(3))
        check(stranger.get("/") == NOT_AUTHENTICATED and stranger.is_gone(), "a request without a proof")
        check(authenticate(liar, "ann", "?") == NOT_AUTHENTICATED and liar.is_gone(), "a wrong proof")
        check(authenticate(ann, "ann", ANN) == 0 and ann.get("/") == b"", "a proof")
        ensemble.end()


def test_a_certificate_says_who_it_is():
    with tempfile.TemporaryDirectory() as folder:
        serve.make_certificates(folder, ann='/O=Doe, Jane "Sons"/emailAddress=a@b.c/CN=Zoë')
        name = 'CN=Zoë,1.2.840.113549.1.9.1=#16056140622e63,O=Doe\\, Jane \\"Sons\\"'
        history = os.path.join(folder, "h.db")
        ensemble = Ensemble("--certificate", folder + "/localhost.pem", "--client-ca", folder + "/ca.pem", "--history", history, settle=False)
        secure = ensemble.await_line("with TLS ").split(",")[0]
        ensemble.await_line("server-")
        ann, other = (Client(secure, tls=serve.client_side(folder, of + ".pem")) for of in ("ann", "client"))
        plain = Client(ensemble.addresses[0])
        check(create(ann, "/mine", "x509", name) == 0 and create(ann, "/auth", "auth", "") == 0, "she protects what is hers")
        check(ann.get("/mine") == ann.get("/auth") == b"x", "and reads it")
        check(other.get("/mine") == plain.get("/mine") == NOAUTH, "others do not")
        check(create(ann, "/wrong", "x509", "Zoë") == INVALIDACL, "that is no name of a subject")
        check(ann.do(AUTH, struct.pack(">i", 0) + text("x509") + text(b""))[0] == 0, "her certificate counts for addauth, too")
        check(plain.do(AUTH, struct.pack(">i", 0) + text("x509") + text(b""))[0] == AUTHFAILED, "where there is none, nothing does")
        ensemble.end()
        with sqlite3.connect(history) as rows:
            check(rows.execute("SELECT scheme, name FROM identities").fetchall() == [("x509", name), ("x509", "CN=client")], "the record knows them")


def test_a_certificate_must_be_meant_for_a_client():
    with tempfile.TemporaryDirectory() as folder:
        serve.make_certificates(folder)
        client_certificates.make(folder)
        ensemble = Ensemble("--certificate", folder + "/localhost.pem", "--client-ca", folder + "/ca.pem", settle=False)
        secure = ensemble.await_line("with TLS ").split(",")[0]
        ensemble.await_line("server-")
        refusals = {None: "certificate", **{name: case[2] for name, case in client_certificates.CASES.items()}}
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            for name, refusal in refusals.items():
                outcome = client_certificates.outcome(secure, folder, name, version)
                check(outcome == ("alert" if refusal else "served"), "%s with %s: %s" % (name, version.name, outcome))
                line = refusal and ensemble.await_log("no TLS between")
                check(not refusal or refusal.lower() in line.lower(), "%s: %s" % (name, line))
        ensemble.end()


def test_options_that_make_no_sense():
    with tempfile.TemporaryDirectory() as folder:
        good, bad = users(folder), os.path.join(folder, "bad.conf")
        with open(bad, "w", encoding="utf-8") as file:
            file.write(JAAS.replace("required", ""))
        for arguments, part in (
                (["--jaas", folder + "/none"], "/none"),
                (["--jaas", folder], folder),
                (["--jaas", bad], "bad.conf:2: "),
                (["--jaas", good, "--sasl-super", "eve"], "eve"),
                (["--sasl-super", "ann"], "--jaas"),
                (["--require-auth", "sasl"], "--jaas"),
                (["--require-auth", "x509"], "--client-ca"),
                (["--require-auth", "kerberos"], "kerberos")):
            done = subprocess.run([ZKSIM, "serve", "--port", "0", *arguments], capture_output=True, text=True, timeout=PATIENCE, stdin=subprocess.DEVNULL)
            check(done.returncode == 2 and part in done.stderr and done.stderr.count("\n") == 1 and "secret" not in done.stderr,
                  "%s: %d: %s" % (arguments, done.returncode, done.stderr))


if __name__ == "__main__":
    serve.run_tests(globals(), serve.no_ensemble_left)
