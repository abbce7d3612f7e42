"""Certificates for the servers that tests start."""

import ssl
import subprocess
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec


def certified(folder: Path, days: int) -> ssl.SSLContext:
    """Return a server SSL context for localhost with a self-signed certificate that is valid for `days` days."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "localhost")])
    now = datetime.now(UTC)
    made = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
    made = made.not_valid_before(now - timedelta(days=99)).not_valid_after(now + timedelta(days=days, hours=1))
    made = made.add_extension(x509.SubjectAlternativeName([x509.DNSName("localhost")]), critical=False)
    encoding = serialization.Encoding.PEM
    plain = serialization.NoEncryption()
    (folder / "certificate.pem").write_bytes(made.sign(key, hashes.SHA256()).public_bytes(encoding))
    (folder / "key.pem").write_bytes(key.private_bytes(encoding, serialization.PrivateFormat.PKCS8, plain))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
    return context


def certify_by_private_authority(folder: Path, *authority_options: str) -> None:
    """Write `authority.crt`, and `server.crt` and `server.key` for 127.0.0.1, as an administrator would."""
    request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc"]
    authority = ["-subj", "/CN=Authority", "-keyout", "authority.key", "-out", "authority.crt", *authority_options]
    server = ["-subj", "/CN=Mail", "-keyout", "server.key", "-out", "server.crt"]
    signing = ["-CA", "authority.crt", "-CAkey", "authority.key"]
    extensions = ["-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=CA:FALSE"]
    subprocess.run([*request, *authority], cwd=folder, check=True, capture_output=True)
    subprocess.run([*request, *server, *signing, *extensions], cwd=folder, check=True, capture_output=True)
