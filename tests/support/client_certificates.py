"""client_certificates.py -- Client certificates that Apache ZooKeeper's servers take or refuse, and what a client with each of them sees."""
import os
import socket
import ssl
import struct
import subprocess

VALID = ("-days", "2")
# name: (extension, validity, the words of zksim's refusal or None)
CASES = {
    "for-clients": ("extendedKeyUsage=clientAuth", VALID, None),
    "for-both": ("extendedKeyUsage=serverAuth,clientAuth", VALID, None),
    "for-any-purpose": ("extendedKeyUsage=anyExtendedKeyUsage", VALID, None),
    "for-signing": ("keyUsage=critical,digitalSignature", VALID, None),
    "netscape-client": ("nsCertType=client", VALID, None),
    "for-servers": ("extendedKeyUsage=serverAuth", VALID, "lacks clientAuth"),
    "for-mail": ("extendedKeyUsage=critical,emailProtection", VALID, "lacks clientAuth"),
    "not-for-signing": ("keyUsage=keyAgreement", VALID, "usage"),
    "netscape-server": ("nsCertType=server", VALID, "nsCertType"),
    "unknown-extension": ("1.2.3.4=critical,ASN1:NULL", VALID, "unknown critical extension"),
    "expired": ("basicConstraints=CA:FALSE", ("-startdate", "20010101000000Z", "-enddate", "20020101000000Z"), "has expired"),
    "not-yet-valid": ("basicConstraints=CA:FALSE", ("-startdate", "20900101000000Z", "-enddate", "20910101000000Z"), "not valid yet"),
    "stranger": (None, None, "not signed by an authority"),
}
AUTHORITY = """[ca]
default_ca = own
[own]
database = index
serial = serial
new_certs_dir = .
unique_subject = no
default_md = sha256
policy = any
[any]
commonName = supplied
"""


def make(folder):
    """Makes NAME.crt for each case, all with the key case.key. The folder has the authority's ca.pem and ca.key."""
    def openssl(*arguments):
        subprocess.run(["openssl", *arguments], cwd=folder, check=True, capture_output=True)

    def write(name, content):
        with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
            file.write(content)

    for name, content in (("ca.cnf", AUTHORITY), ("index", ""), ("serial", "01\n")):
        write(name, content)
    openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=case", "-keyout", "case.key", "-out", "case.csr")
    for name, (extension, validity, _) in CASES.items():
        if extension is None:
            openssl("req", "-x509", "-key", "case.key", "-subj", "/CN=case", "-out", name + ".crt")
        else:
            write("extension", extension + "\n")
            openssl("ca", "-batch", "-config", "ca.cnf", "-cert", "ca.pem", "-keyfile", "ca.key", "-extfile", "extension", *validity,
                    "-in", "case.csr", "-out", name + ".crt")


def outcome(host, folder, name, version):
    """Returns "served", "alert" or "closed". A name of None shows no certificate."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode, tls.maximum_version = False, ssl.CERT_NONE, version
    if name is not None:
        tls.load_cert_chain(os.path.join(folder, name + ".crt"), os.path.join(folder, "case.key"))
    address, port = host.rsplit(":", 1)
    try:
        with tls.wrap_socket(socket.create_connection((address, int(port)), 60)) as connection:
            connection.sendall(struct.pack(">iiqiqi16sb", 45, 0, 0, 10000, 0, 16, b"", 0))
            return "served" if connection.recv(4) else "closed"
    except ssl.SSLError as error:
        return "alert" if "ALERT" in (error.reason or "") else "closed"
    except ConnectionError:
        return "closed"
