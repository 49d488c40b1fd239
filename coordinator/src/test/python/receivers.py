"""Debian's aiosmtpd and a chat webhook, which note what they get in DIR/mail.jsonl and DIR/chat.jsonl.

Usage: receivers.py DIR ADDRESS CERTIFICATE KEY FIRST-PORT

It prints the ports for STARTTLS, implicit TLS, plain SMTP and HTTPS, and ends when its input does. Port 0 takes
free ones. The password and the webhook's path are in DIR/password.
"""
import asyncio
import email
import email.policy
import http.server
import json
import pathlib
import ssl
import sys
import threading

from aiosmtpd.smtp import SMTP, AuthResult

HOME = pathlib.Path(sys.argv[1])
SECRET = (HOME / "password").read_text().strip()


def note(name, entry):
    with open(HOME / f"{name}.jsonl", "a") as out:
        out.write(json.dumps(entry) + "\n")


def login(server, session, envelope, mechanism, data):
    return AuthResult(success=data.password == SECRET.encode(), handled=False)


class Mailbox:
    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("gone"):
            return "550 no such user"
        if address.startswith("grey") and (HOME / "greylisting").exists():
            return "450 try again later"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        if "spam" in mail["Subject"]:
            return "554 message refused"
        text = mail.get_content().replace("\r", "")
        note("mail", dict(mail.items(), text=text, ehlo=session.host_name, recipients=envelope.rcpt_tos))
        return "250 OK"


class Chat(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path.startswith("/status/"):
            self.send_response(int(self.path.rsplit("/", 1)[1]))
            self.send_header("Retry-After", "90")
            self.end_headers()
            return
        if self.path != "/" + SECRET:
            self.send_error(404, self.path)
            return
        note("chat", body)
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *words):
        pass


async def serve(address, certificate, key, first):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    loop = asyncio.get_running_loop()
    ports = [first and first + n for n in range(4)]

    def smtp(**options):
        return lambda: SMTP(Mailbox(), hostname="mx", authenticator=login, **options)

    servers = [
        await loop.create_server(smtp(tls_context=tls, require_starttls=True, auth_required=True), address, ports[0]),
        await loop.create_server(smtp(auth_require_tls=False, auth_required=True), address, ports[1], ssl=tls),
        await loop.create_server(smtp(auth_require_tls=False), address, ports[2]),
    ]
    chat = http.server.ThreadingHTTPServer((address, ports[3]), Chat)
    chat.socket = tls.wrap_socket(chat.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=chat.serve_forever, daemon=True).start()
    print(*(server.sockets[0].getsockname()[1] for server in servers), chat.server_port, flush=True)
    await loop.run_in_executor(None, sys.stdin.read)


asyncio.run(serve(*sys.argv[2:5], int(sys.argv[5])))
