#!/usr/bin/python3
"""Clients with a certificate are the same to Apache ZooKeeper and to zksim, whatever letters their names have.

    tests/apache/x509.py build/zksim

Each subject below connects with TLS and says whoAmI, protects a znode and tries to read the others'. Each name is then set in an ACL, too.
Certificates that are not meant for a client, or not valid, are refused by both, with a TLS alert.
"""
import os
import shutil
import ssl
import subprocess
import sys
import tempfile

import wire
from ensembles import CLASS_PATH, Apache, free_ports, require_same
from releases import IMITATE
from sasl import Session, await_sessions, create, get

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
import client_certificates


SUBJECTS = [
    "/CN=ann",
    '/C=DE/ST=Bavaria/L=München/O=Doe, Jane & "Sons"/OU=a;b<c>d/CN=Zoë #1',
    "/CN= blanks at both ends ",
    "/CN=#number = back\\\\slash",
    "/emailAddress=ann@example.org/CN=ann",
    "/DC=org/DC=example/UID=ann/street=Main Street 1/CN=ann",
    "/serialNumber=42/title=Dr/GN=Ann/SN=Lee/CN=ann",
    "/O=two in one/CN=a+UID=b",
    "/CN=日本 😀",
    "/CN=" + "long" * 16 + "/" + "/".join("OU=unit %d of many" % i for i in range(30)),
]
NAMES = ["", "ann", "CN=ann", "cn = ann , o = x", "CN=a,", "CN=a;O=b", "XX=a", "1.2.3=a", "3.2=a",
         'CN="a,b"', 'CN=a"b', "CN=\\zz", "CN=\\41", "CN=#0401", "CN=<", None]
PROPERTIES = ("-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
              "-Dzookeeper.authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider")

NETTY = ":/usr/share/java/netty-codec.jar"  # TLS needs it, and Debian's zookeeper.jar does not name it


def openssl(folder, *arguments):
    subprocess.run(["openssl", *arguments], cwd=folder, check=True, capture_output=True)


def make_certificates(folder):
    """ca.pem, and for the server and each subject a file with certificate and key."""
    curve = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-utf8")
    openssl(folder, "req", "-x509", *curve, "-days", "2", "-subj", "/CN=authority", "-keyout", "ca.key", "-out", "ca.pem")
    for number, subject in enumerate(["/CN=localhost", *SUBJECTS]):
        name = str(number)
        openssl(folder, "req", *curve, "-multivalue-rdn", "-subj", subject, "-keyout", name + ".key", "-out", name + ".csr")
        openssl(folder, "x509", "-req", "-days", "2", "-in", name + ".csr", "-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", "-out", name + ".crt")
        with open(os.path.join(folder, name + ".pem"), "wb") as both:
            for part in (".crt", ".key"):
                with open(os.path.join(folder, name + part), "rb") as one:
                    both.write(one.read())


def client_side(folder, number):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    tls.load_cert_chain(os.path.join(folder, "%d.pem" % number))
    return tls


def said_of(host, folder):
    lines = []
    for number, subject in enumerate(SUBJECTS, 1):
        lines.append(subject)
        session = Session(host, lines, client_side(folder, number))
        body = session.ask("whoAmI")
        name = [name for scheme, name in body if scheme == "x509"][0]
        create(session, "/%d" % number, ("x509", name))
        create(session, "/auth-%d" % number, ("auth", ""))
        for other in range(1, number + 1):
            get(session, "/%d" % other)
        session.ask("auth", wire.int32(0) + wire.text("x509") + wire.octets(b""))
        session.end()
    lines.append("names in ACLs")
    session = Session(host, lines, client_side(folder, 1))
    for name in NAMES:
        create(session, "/names", ("x509", name))
        session.ask("delete", wire.text("/names") + wire.int32(-1))
    session.end()
    for name in (None, *client_certificates.CASES):
        lines.append(f"certificate {name}: {client_certificates.outcome(host, folder, name, ssl.TLSVersion.TLSv1_2)}")
    return lines


def said_of_apache(scratch, folder):
    port = free_ports(1)[0]
    config = (f"secureClientPort={port}\nsecureClientPortAddress=127.0.0.1\n"
              f"ssl.keyStore.location={folder}/0.pem\nssl.keyStore.type=PEM\nssl.trustStore.location={folder}/ca.pem\n"
              "ssl.trustStore.type=PEM\nssl.clientAuth=need\nssl.protocol=TLSv1.2\n")  # by default 3.9.3 speaks only TLS 1.3
    apache = Apache(os.path.join(scratch, "apache"), 1, config, PROPERTIES, class_path=CLASS_PATH + NETTY)
    try:
        await_sessions(f"127.0.0.1:{port}", client_side(folder, 1))
        return said_of(f"127.0.0.1:{port}", folder)
    finally:
        apache.kill()


def main():
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    scratch = tempfile.mkdtemp()
    try:
        folder = os.path.join(scratch, "certificates")
        os.mkdir(folder)
        make_certificates(folder)
        client_certificates.make(folder)
        theirs = said_of_apache(scratch, folder)
        process = subprocess.Popen([sys.argv[1], "serve", "--port", "0", "--servers", "1", "--set", "standalone=1", *IMITATE,
                                    "--certificate", folder + "/0.pem", "--client-ca", folder + "/ca.pem"],
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
        try:
            host = next(line.split()[2] for line in process.stdout if line.startswith("with TLS "))
            ours = said_of(host, folder)
        finally:
            process.terminate()
            process.communicate()
        require_same("x509", theirs, ours)
        print(f"x509: {len(SUBJECTS)} subjects, {len(theirs)} lines, all equal")
    finally:
        shutil.rmtree(scratch)


if __name__ == "__main__":
    main()
