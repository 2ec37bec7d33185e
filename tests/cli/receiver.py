"""receiver.py PORT-FILE LOG: a webhook on loopback. It logs what is posted to /good, fails at /bad, and hangs elsewhere."""
import http.server
import sys
import threading


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        good = self.path.startswith("/good") and self.headers["Authorization"] == "Bearer s3cret"
        if good:
            with open(sys.argv[2], "ab") as log:
                log.write(body + b"\n")
        elif not self.path.startswith("/bad"):
            threading.Event().wait()
        self.send_response(204 if good else 403)
        self.end_headers()

    def log_message(self, *_):
        pass


server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook)
with open(sys.argv[1], "w") as port:
    print(server.server_port, file=port)
server.serve_forever()
